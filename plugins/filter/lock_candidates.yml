---
DOCUMENTATION:
  name: lock_candidates
  short_description: List the hosts that can store a deployment lock
  description:
    - Returns the loop items for M(cistern.core.deployment_lock), in the order that all runs must use.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: product, targets
  options:
    _input:
      description: The host names of each deployment, in C(instances) and optionally C(sentinels).
      type: dict
      required: true
    product:
      description: Prefix of the lock names.
      type: str
      required: true
    targets:
      description: Names of the deployments or hosts that the run changes.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Show the candidates for a change to one host
    ansible.builtin.debug:
      msg: "{{ {'cache': {'instances': ['cache2', 'cache1']}} | cistern.core.lock_candidates('redis', ['cache2']) }}"
RETURN:
  _value:
    description: The lock C(name) and the C(host) of each candidate.
    type: list
    elements: dict
    sample: [{name: redis-cache, host: cache1}, {name: redis-cache, host: cache2}]
