---
DOCUMENTATION:
  name: redis_backup_lines
  short_description: Backups as lines for an operator
  description: Each with its id, when it was taken, how much it has, and whether it was verified.
  author: Cistern (@cistern)
  version_added: 0.1.0
  options:
    _input:
      description: The backups, as M(cistern.core.redis_restore) returns them, or a dictionary of such lists by host name.
      type: raw
      required: true
EXAMPLES: |
  - name: Show the backups
    ansible.builtin.debug:
      msg: "{{ snapshots | cistern.core.redis_backup_lines }}"
    vars:
      snapshots:
        - {id: 3810fb4c, at: 1795898141, keys: 20500, bytes: 852241, redis: 7.0.15, host: cache2, verified: 1795898166}
RETURN:
  _value:
    description: A line for each, the newest first.
    type: list
    elements: str
    sample: ['3810fb4c  2026-11-28 20:35:41 UTC  20500 keys, 0.8 MiB, Redis 7.0.15 of cache2, verified']
