# Three shards on three machines, with mTLS and a firewall. The fourth machine stores the backups and is the untrusted client
# in the firewall tests. joined.yml adds it to the cluster.
all:
  vars:
    lab_network: cluster
    lab_subnet: 10.213.15.0/24
    lab_suite: trixie
    redis_password: 'throw-away#1 of "molecule"'
    redis_tls: required
    redis_tls_clients: mtls             # the instances on a machine share one client certificate
    redis_default_user: false
    redis_users:
      - {name: app, rules: "~* &* +@all", password: "app {{ redis_password }}"}
    cistern_firewall: true
    firewall_allow: [10.213.15.1]       # the controller, from which the tests connect
  children:
    # Has the cache policy of the shipped inventories.
    chat_cache:
      children:
        feed:
    redis:
      children:
        feed:
          vars:
            redis_deployment: feed
            redis_mode: cluster
            redis_backup:
              repository: sftp:ops@10.213.15.14:/home/ops/feed
              password: 'throw-away#3\of$the{Depot}`für`'
              ssh_key: "{{ lookup('ansible.builtin.file', __lab_state ~ '/id_ed25519') }}"
              known_hosts: "{{ lookup('ansible.builtin.file', __lab_state ~ '/known_hosts') }}"
              # The tests start the jobs.
              schedule: yearly
              verify: yearly
          hosts:
            feed1: {ansible_host: 10.213.15.11}
            feed2: {ansible_host: 10.213.15.12}
            feed3: {ansible_host: 10.213.15.13}
            feed4: {ansible_host: 10.213.15.11, redis_instance: second, redis_port: 6380}
            feed5: {ansible_host: 10.213.15.12, redis_instance: second, redis_port: 6380}
            feed6: {ansible_host: 10.213.15.13, redis_instance: second, redis_port: 6380}
    spare:
      hosts:
        feed7: {ansible_host: 10.213.15.14}
        feed8: {ansible_host: 10.213.15.14, redis_instance: second, redis_port: 6380}
