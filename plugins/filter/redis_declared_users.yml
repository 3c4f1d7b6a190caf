DOCUMENTATION:
  name: redis_declared_users
  author: Cistern (@cistern)
  version_added: 0.1.0
  short_description: The users that an inventory declares, as a server is told of them
  description: Without those that are absent.
  positional: families, divided
  options:
    _input:
      description: The variable C(redis_users).
      type: list
      elements: dict
      required: true
    families:
      description: The variable C(cache_families); null where the deployment is no cache.
      type: dict
    divided:
      description: Whether its servers are those of a cluster.
      type: bool
      default: false
EXAMPLES: |
  - name: Show what a server is told
    ansible.builtin.debug:
      msg: "{{ redis_users | cistern.core.redis_declared_users }}"
    vars:
      redis_users:
        - {name: cart, rules: '~cart:* +@read', password: example}
RETURN:
  _value:
    description: Each with C(name), C(rules) and C(digests), the SHA-256 of its passwords.
    type: list
    elements: dict
    sample:
      - name: cart
        rules: '~cart:* +@read'
        digests: [402ea51cd0fd3ab5140c27f5bdc85e0d2236a65cb62d7d2040fc8b61f124e0dd]
