---
DOCUMENTATION:
  name: redis_lines
  short_description: Format settings as lines of redis.conf
  description:
    - Converts a dictionary of directives to redis.conf syntax. A directive whose value is null is omitted.
  author: Cistern (@cistern)
  version_added: 1.0.0
  options:
    _input:
      description: The settings by directive.
      type: dict
      required: true
EXAMPLES: |
  - name: Show settings as lines of redis.conf
    ansible.builtin.debug:
      msg: "{{ settings | cistern.core.redis_lines }}"
    vars:
      settings: {maxmemory: 4gb, appendonly: true, save: ['3600 1', '300 100']}
RETURN:
  _value:
    description: The lines of redis.conf.
    type: list
    elements: str
    sample:
      - appendonly yes
      - maxmemory 4gb
      - save 3600 1
      - save 300 100
