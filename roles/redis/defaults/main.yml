---
# meta/argument_specs.yml documents these variables.
# redis_password is required and has no default.

# -- Identity and network
redis_deployment: redis
redis_mode: standalone
redis_instance: ''
redis_port: 6379
redis_address: "{{ ansible_host | default(inventory_hostname) }}"
redis_announce_port: 0
redis_bind: "{{ ['127.0.0.1'] + ([redis_address] if redis_mode != 'standalone' else []) }}"
redis_external_primary: {}
redis_initial_primary: ''

# -- Paths
redis_data_dir: "/var/lib/{{ redis_flavor }}{{ '/' ~ redis_instance if redis_instance else '' }}"
redis_log_file: "/var/log/{{ redis_flavor }}/{{ redis_flavor }}-server{{ '-' ~ redis_instance if redis_instance else '' }}.log"

# -- Packages
redis_flavor: redis
redis_package_source: distribution
redis_apt_repository: {}
redis_version: ''
redis_package_hold: false
redis_packaged_modules: true
redis_unattended_upgrades: false

# -- redis.conf settings, by increasing precedence: environment, deployment, host
redis_config: {}
redis_group_config: {}
redis_host_config: {}
redis_conf_template: ''

# -- ACL users
redis_default_user: true
redis_users: []
redis_users_policy: keep

# -- TLS and certificates
redis_tls: 'off'
redis_tls_clients: password
redis_tls_port: "{{ redis_port | int + 1000 }}"
redis_sentinel_tls_port: "{{ redis_sentinel_port | int + 1000 }}"
redis_ca_dir: "{{ inventory_dir | default(playbook_dir, true) | cistern.core.default_ca_dir('redis', redis_deployment) }}"
redis_ca_certificate: ''
redis_ca_key: ''
redis_ca_passphrase: ''
redis_certificate_names: []
redis_certificate_days: 397

# -- Sentinel
redis_sentinel_master_name: ''
redis_sentinel_quorum: 0
redis_sentinel_config: {}
redis_sentinel_deployments: []
redis_sentinel_port: 26379
redis_sentinel_announce_port: 0
redis_sentinel_bind: "{{ ['127.0.0.1', redis_address] }}"
redis_sentinel_password: "{{ redis_password }}"
redis_sentinel_anonymous_discovery: false
redis_sentinel_admin_password: ''
redis_sentinel_log_file: "/var/log/{{ redis_flavor }}/{{ redis_flavor }}-sentinel.log"
redis_sentinel_notification_script: ''
redis_sentinel_reconfig_script: ''

# -- Redis Cluster
redis_cluster_replicas: 1
redis_auto_rebalance: true
redis_cluster_replaces: ''
redis_zone: ''

# -- Restarts
redis_restart_policy: rolling
redis_start_guard_timeout: 60

# -- Backups (disabled by default)
redis_backup: {}

# -- Memory and kernel
redis_insufficient_memory_action: refuse
redis_memory_headroom_percent: 30
redis_tune_kernel: true
redis_oom_score_adjust: -500
