---
DOCUMENTATION:
  name: alternative_name
  short_description: Format an address as a subject alternative name
  description:
    - Returns the subject alternative name (SAN) of a certificate for an IP address or a host name.
  author: Cistern (@cistern)
  version_added: 1.0.0
  options:
    _input:
      description: An IP address or a host name.
      type: str
      required: true
EXAMPLES: |
  - name: Show the subject alternative name of an address
    ansible.builtin.debug:
      msg: "{{ '192.0.2.1' | cistern.core.alternative_name }}"
RETURN:
  _value:
    description: The input with the prefix C(IP:) or C(DNS:).
    type: str
    sample: IP:192.0.2.1
