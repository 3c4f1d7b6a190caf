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
        digests: [50d858e0985ecc7f60418aaf0cc5ab587f42c2570a884095a9e8ccacd0f6545c]
