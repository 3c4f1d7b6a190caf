---
# The password is required and has no default. It needs at least 16 characters:
#
#   redis_password: "{{ vault_redis_password }}"
#
# Memory, eviction, persistence and logging are redis.conf directives. These are their defaults, from vars/main/baseline.yml.
# Put the ones that you want to change into redis_config. The others keep their defaults.
#
#   redis_config:
#     maxmemory: 256mb                    # memory limit; docs/redis/configure.md shows how to use a share of the machine's memory
#     maxmemory-policy: allkeys-lru       # eviction policy; use noeviction for data that you cannot rebuild
#     save: [900 1, 300 10, 60 10000]     # RDB snapshots, as "seconds changes"; [] disables them
#     appendonly: false                   # append-only file (AOF); true requires that you set maxmemory-policy too
#     loglevel: notice                    # debug, verbose, notice or warning
#     timeout: 300                        # seconds after which an idle client is disconnected
#
# `make docs` copies the comments and literal values below from meta/argument_specs.yml. docs/reference/redis.md has the full descriptions.

# -- redis.conf settings, by increasing precedence: environment, deployment, host
# redis.conf settings for the whole environment, as a dictionary of directives.
redis_config: {}
# redis.conf settings for one deployment.
redis_group_config: {}
# redis.conf settings for one host.
redis_host_config: {}
# Your own template for redis.conf. Empty selects the role's template.
redis_conf_template: ''

# -- Identity and network
# Name of the deployment.
redis_deployment: redis
# Topology of the deployment. One of: standalone, replication, sentinel, cluster.
redis_mode: standalone
# Name of the instance, needed only when a machine runs more than one. Empty uses the packaged names (redis-server.service, /etc/redis/redis.conf); a
# name uses the packaged template unit (redis-server@NAME.service, /etc/redis/redis-NAME.conf).
redis_instance: ''
# TCP port the instance listens on.
redis_port: 6379
# Address that the instance announces, and that other hosts and applications connect to.
redis_address: "{{ ansible_host | default(inventory_hostname) }}"
# Port that other hosts connect to, if it differs from redis_port, as with NAT. 0 means redis_port.
redis_announce_port: 0
# Addresses the instance listens on.
redis_bind: "{{ ['127.0.0.1'] + ([redis_address] if redis_mode != 'standalone' else []) }}"
# A Redis outside the inventory that the deployment replicates, read-only, until cistern.core.redis_promote runs.
redis_external_primary: {}
# Inventory host that becomes the primary when the deployment is created. Empty means the first host of the deployment.
redis_initial_primary: ''

# -- Paths
# Directory of the RDB snapshot and the append-only files.
redis_data_dir: "/var/lib/{{ redis_flavor }}{{ '/' ~ redis_instance if redis_instance else '' }}"
# File the server logs to, rotated by logrotate. Empty logs to the journal.
redis_log_file: "/var/log/{{ redis_flavor }}/{{ redis_flavor }}-server{{ '-' ~ redis_instance if redis_instance else '' }}.log"

# -- Packages
# The server to install. One of: redis, valkey.
redis_flavor: redis
# Source of the Redis packages. One of: distribution, redis.io, repository.
redis_package_source: distribution
# An APT repository, such as a mirror or an air-gapped copy.
redis_apt_repository: {}
# Version to pin, such as 7.0 or 7.0.15. Empty installs the version that the repository offers.
redis_version: ''
# Whether to put the packages on hold, so that apt upgrade does not restart the servers.
redis_package_hold: "{{ not redis_unattended_upgrades | bool }}"
# Whether to load the Redis modules in the server's package.
redis_packaged_modules: true
# Whether unattended-upgrades may upgrade and restart Redis.
redis_unattended_upgrades: false

# -- ACL users
# Whether to enable the default user, which has all permissions.
redis_default_user: true
# ACL users in addition to default.
redis_users: []
# What to do with ACL users that are neither in redis_users nor Cistern's own. One of: keep, exact.
redis_users_policy: keep

# -- TLS and certificates
# TLS mode. One of: off, both, required.
redis_tls: 'off'
# How TLS clients authenticate. One of: password, mtls, certificate.
redis_tls_clients: password
# TCP port for TLS.
redis_tls_port: "{{ redis_port | int + 1000 }}"
# TCP port of the Sentinel with redis_tls: required.
redis_sentinel_tls_port: "{{ redis_sentinel_port | int + 1000 }}"
# Directory on the controller with the deployment's CA, ca.crt and ca.key.
redis_ca_dir: "{{ inventory_dir | default(playbook_dir, true) | cistern.core.default_ca_dir('redis', redis_deployment) }}"
# The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
redis_ca_certificate: ''
# The private key of redis_ca_certificate as PEM content.
redis_ca_key: ''
# Passphrase of ca.key or redis_ca_key. Empty if the key has none.
redis_ca_passphrase: ''
# Additional host names and IP addresses (subject alternative names) for the instance's certificate.
redis_certificate_names: []
# The longest validity in days of the certificates of servers, proxies and applications.
redis_certificate_days: 36500

# -- Sentinel
# The name under which Sentinels monitor the deployment and clients look up its primary. Empty means redis_deployment.
redis_sentinel_master_name: ''
# Number of Sentinels that must agree that the primary is down. 0 means a majority.
redis_sentinel_quorum: 0
# Sentinel settings for the deployment's monitor, in sentinel.conf syntax, such as down-after-milliseconds.
redis_sentinel_config: {}
# Deployments that a host of the group redis_sentinel monitors. Empty means the deployments on its own machine or, if there are none, all deployments
# with redis_mode: sentinel.
redis_sentinel_deployments: []
# TCP port of the Sentinel.
redis_sentinel_port: 26379
# Port that other hosts connect to, if it differs from redis_sentinel_port. 0 means redis_sentinel_port.
redis_sentinel_announce_port: 0
# Addresses the Sentinel listens on.
redis_sentinel_bind: "{{ ['127.0.0.1', redis_address] }}"
# Password that the Sentinels require from clients.
redis_sentinel_password: "{{ redis_password }}"
# Whether clients discover the servers without a Sentinel password.
redis_sentinel_anonymous_discovery: false
# Password of the Sentinels' user cistern-admin, with which Cistern and the Sentinels log in. Empty derives it from the redis_password of all
# deployments that share the Sentinels.
redis_sentinel_admin_password: ''
# File the Sentinel logs to, rotated by logrotate. Empty logs to the journal.
redis_sentinel_log_file: "/var/log/{{ redis_flavor }}/{{ redis_flavor }}-sentinel.log"
# Path on the controller of a script that is installed as Sentinel's notification-script. Empty disables it.
redis_sentinel_notification_script: ''
# Path on the controller of a script that is installed as Sentinel's client-reconfig-script. Empty disables it.
redis_sentinel_reconfig_script: ''

# -- Redis Cluster
# Number of replicas per primary in a cluster.
redis_cluster_replicas: 1
# Whether a run automatically moves slots to new primaries and away from surplus ones.
redis_auto_rebalance: true
# Set this on a new cluster host to the name of the lost host that it replaces.
redis_cluster_replaces: ''
# Failure domain of the machine, such as a rack or an availability zone.
redis_zone: ''

# -- Restarts
# What to do if a change requires a restart. One of: rolling, report.
redis_restart_policy: rolling
# Seconds that a primary whose data files may be stale waits for unreachable replicas, or for a failover, before it starts.
redis_start_guard_timeout: -1

# -- Backups (disabled by default)
# Scheduled backups of the deployment with restic, taken from an elected replica. Empty disables backups.
redis_backup: {}

# -- Memory and kernel
# What to do if the instances of a machine could need more memory than it has. One of: refuse, warn.
redis_insufficient_memory_action: refuse
# Memory to allow for copy-on-write during snapshots and for client buffers, as a percentage of maxmemory.
redis_memory_headroom_percent: 30
# Sets vm.overcommit_memory, net.core.somaxconn and transparent huge pages, now and at boot.
redis_tune_kernel: true
# The unit's OOMScoreAdjust, from -1000 (never killed) to 1000 (killed first).
redis_oom_score_adjust: -500
