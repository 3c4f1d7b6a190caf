---
DOCUMENTATION:
  name: redis_restore_source
  short_description: The repository of another deployment, as the programs of backups take it
  description: With its secrets, which are handed over for one run.
  author: Cistern (@cistern)
  version_added: 0.1.0
  options:
    _input:
      description: The C(redis_backup) of the other deployment.
      type: dict
      required: true
EXAMPLES: |
  - name: Show the repository
    ansible.builtin.debug:
      msg: "{{ {'repository': '/srv/backup', 'password': 'example'} | cistern.core.redis_restore_source }}"
RETURN:
  _value:
    description: What a request of M(cistern.core.redis_restore) has as C(source).
    type: dict
    sample:
      repository: /srv/backup
      environment: {}
      known_hosts: ''
      repository.password: "example\n"
      ssh.key: ''
