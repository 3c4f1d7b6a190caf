---
DOCUMENTATION:
  name: default_ca_dir
  short_description: The default CA directory on the controller
  description:
    - Returns a path below C(.cistern-pki) in the inventory directory.
  author: Cistern (@cistern)
  version_added: 1.0.0
  positional: names
  options:
    _input:
      description: The inventory directory.
      type: path
      required: true
    names:
      description: V(citus), or V(redis) and the name of the deployment, as separate arguments.
      type: str
      required: true
EXAMPLES: |
  - name: Show the default CA directory of a Redis deployment
    ansible.builtin.debug:
      msg: "{{ '/srv/inventory' | cistern.core.default_ca_dir('redis', 'cache') }}"
RETURN:
  _value:
    description: The path.
    type: str
    sample: /srv/inventory/.cistern-pki/redis/cache
