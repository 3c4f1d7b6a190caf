---
DOCUMENTATION:
  name: redis_certificates_without_authority
  short_description: Hosts with a certificate of a CA that is not on the controller
  description:
    - Or that is not trusted any more. As long as there is one, no other CA takes over.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: hostvars
  options:
    _input:
      description: Hosts of a deployment.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts; the register C(__redis_observed) is read.
      type: dict
      required: true
EXAMPLES: |
  - name: Show them
    ansible.builtin.debug:
      msg: "{{ ['redis1', 'redis2'] | cistern.core.redis_certificates_without_authority(known) }}"
    vars:
      known:
        redis1: {__redis_observed: {instance: {certificate: "[TLS_CERT_MISSING] it has none"}}}
        redis2: {__redis_observed: {instance: {certificate: "[TLS_CA_MISSING] its CA is not on the controller"}}}
RETURN:
  _value:
    description: The names of the hosts.
    type: list
    elements: str
    sample: [redis2]
