# Two standalone instances and a storage host. cache1 backs up over SFTP; sessions1 runs Redis 8 and backs up to S3.
all:
  vars:
    lab_network: backup
    lab_subnet: 10.213.13.0/24
    lab_suite: bookworm
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
  children:
    # Has the cache policy of the shipped inventories.
    chat_cache:
      children:
        cache:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            # Start each transfer immediately.
            redis_group_config: {repl-diskless-sync-delay: 0}
            redis_backup:
              repository: sftp:vault@10.213.13.21:/srv/vault/cache
              password: 'throw-away#3\of$the{Depot}`für`'
              ssh_key: "{{ lookup('ansible.builtin.file', __lab_state ~ '/id_ed25519') }}"
              known_hosts: "{{ lookup('ansible.builtin.file', __lab_state ~ '/known_hosts') }}"
              # The tests start the jobs.
              schedule: yearly
              verify: yearly
          hosts:
            cache1: {ansible_host: 10.213.13.11}
        sessions:
          vars:
            redis_deployment: sessions
            redis_instance: sessions
            redis_port: 6380
            redis_group_config: {appendonly: true, aof-timestamp-enabled: true, repl-diskless-sync-delay: 0}
            redis_backup:
              repository: s3:http://10.213.13.21:5000/cistern/sessions
              password: throw-away-4-of-molecule
              environment: {AWS_ACCESS_KEY_ID: molecule, AWS_SECRET_ACCESS_KEY: throw-away-5-of-molecule}
              schedule: '*-*-* 03:15'
              keep: {last: 3}
          hosts:
            sessions1: {ansible_host: 10.213.13.14, lab_suite: trixie}
    store:
      hosts:
        store1: {ansible_host: 10.213.13.21, lab_suite: trixie}
