# A primary and a replica with mTLS, restricted ACL users and a firewall.
all:
  vars:
    lab_network: security
    lab_subnet: 10.213.17.0/24
    lab_suite: bookworm
    redis_password: 'throw-away#1 of "molecule"'
    redis_tls: required
    redis_tls_clients: mtls
    redis_ca_passphrase: throw-away of the CA
    redis_certificate_names: [feed.example.org]
    redis_default_user: false
    cistern_firewall: true
    firewall_allow: [10.213.17.1]       # the controller, from which the tests connect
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
            redis_mode: replication
            redis_users:
              - {name: chat, cache: true, password: throw-away of the chat}
          hosts:
            feed1: {ansible_host: 10.213.17.11}
            feed2: {ansible_host: 10.213.17.12}
    app:
      vars:
        app_env_path: /srv/app/.env
        app_env_owner: ops
        app_env_group: ops
        app_env_redis_user: chat
      hosts:
        app1: {ansible_host: 10.213.17.14}
    spare:
      hosts:
        outsider: {ansible_host: 10.213.17.13}
        witness: {ansible_host: 10.213.17.15}       # see links.yml
