---
DOCUMENTATION:
  name: citus_backup_settings
  short_description: The settings of pgBackRest for a node
  description: The text of its file; it has the secrets of the repository.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: node
  options:
    _input:
      description: The variable C(citus_backup).
      type: dict
      required: true
    node:
      description: "C(stanza), C(data_dir), C(port), C(socket_dir), C(lock_dir), C(ssh_key), C(known_hosts) of the node."
      type: dict
      required: true
EXAMPLES: |
  - name: Show the settings
    ansible.builtin.debug:
      msg: "{{ backup | cistern.core.citus_backup_settings(node) }}"
    vars:
      backup: {repository: {type: posix, path: /srv/backup}, password: example, keep: {full: 4}}
      node:
        {stanza: db1, data_dir: /srv/data, port: 5432, socket_dir: /run/postgresql, lock_dir: /run/lock/db1, ssh_key: '', known_hosts: ''}
RETURN:
  _value:
    description: The text.
    type: str
    sample: |
      [global]
      lock-path=/run/lock/db1
      log-level-file=off
      repo1-bundle=y
      repo1-cipher-pass=example
      repo1-cipher-type=aes-256-cbc
      repo1-path=/srv/backup
      repo1-retention-full=4
      repo1-type=posix
      start-fast=y

      [db1]
      pg1-path=/srv/data
      pg1-port=5432
      pg1-socket-path=/run/postgresql
