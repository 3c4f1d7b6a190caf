---
DOCUMENTATION:
  name: citus_certificates_due
  short_description: Why hosts get a certificate in this run
  description:
    - A host whose certificate stays is left out.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: hostvars
  options:
    _input:
      description: Hosts of the cluster.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts; the register C(__citus_observed) is read.
      type: dict
      required: true
EXAMPLES: |
  - name: Show why
    ansible.builtin.debug:
      msg: "{{ ['citus1', 'citus2'] | cistern.core.citus_certificates_due(told) }}"
    vars:
      told:
        citus1: {__citus_observed: {node: {tls: {why: "[TLS_CERT_MISSING] it has none"}}}}
        citus2: {__citus_observed: {node: {tls: {why: ''}}}}
RETURN:
  _value:
    description: The reasons.
    type: list
    elements: str
    sample: ["[TLS_CERT_MISSING] it has none"]
