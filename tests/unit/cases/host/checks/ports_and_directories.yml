accepts_host_without_conflicts:
  redis:
    a: {found: {local_addresses: [10.0.0.5]}}

accepts_managed_instance_with_hidden_process:
  redis:
    a: {found: {listeners: [{suspects: [redis-server.service]}]}}

accepts_port_and_directory_of_managed_instance:
  redis:
    a:
      found:
        listeners: [{process: {unit: redis-server.service}}]
        servers: [{unit: redis-server.service, directory: /var/lib/redis}]

accepts_port_of_managed_citus_instance:
  citus:
    a:
      says: {citus_address: 10.0.0.1, postgresql_version: '15'}
      found: {clusters: [{name: 15/citus}], listeners: [{port: 5432, process: {unit: postgresql@15-citus.service}}]}

accepts_same_port_on_other_address:
  redis:
    a:
      says: {redis_bind: [127.0.0.1, '-::1']}
      found: {listeners: [{address: 10.0.0.5, process: {unit: x.service}}, {address: '::2', process: {unit: x.service}}]}

accepts_two_instances_swapping_ports:
  redis:
    a: &a
      machine: m
      says: {redis_port: 6380}
      found:
        listeners:
          - {port: 6380, process: {unit: redis-server@b.service}}
          - {port: 6379, process: {unit: redis-server.service}}
    b:
      machine: m
      says: {redis_instance: b, redis_deployment: b, redis_port: 6379}
      found: {listeners: [{process: {unit: redis-server.service}}]}

accepts_unidentified_listener_only_if_it_may_be_the_managed_unit:
  redis:
    a: {found: {listeners: [{suspects: [else.service, redis-server.service]}]}}
    b: {found: {listeners: [{suspects: []}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, b, redis]

allows_sentinel_in_data_directory:
  redis:
    a: {found: {servers: [{unit: s.service, is_sentinel: true, directory: /var/lib/redis}]}}

identifies_process_by_invoked_name:
  redis:
    a: {found: {listeners: [{process: {unit: r.service, program: /usr/bin/redis-check-rdb, name: /usr/bin/redis-server}}]}}
    b: {found: {listeners: [{process: {unit: r.service, program: '', name: redis-server, directory: ''}}]}}
    c: {found: {listeners: [{process: {unit: r.service, program: '', name: '', directory: /}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, r.service, /usr/bin/redis-server, systemctl disable --now r.service]
    - [HOST_PORT_IN_USE, redis_port, 6379, b, r.service, redis-server, systemctl disable --now r.service]
    - [HOST_PORT_IN_USE, redis_port, 6379, c, r.service, systemctl disable --now r.service]

ignores_listeners_on_adjacent_ports:
  redis:
    a: {found: {listeners: [{port: 6380, process: {unit: x.service}}, {port: 6378, process: {unit: x.service}}]}}

ignores_postgresql_clusters_without_conflict:
  # One cluster is stopped and does not start at boot. The other uses a different port.
  citus:
    a:
      says: {citus_address: 10.0.0.1, postgresql_version: '15'}
      found: {clusters: [{name: 15/old, start: manual}, {name: 15/else, port: 5433}]}

node_exporter_needs_no_redis_password_file:
  watched:
    a: {fallback: 10.0.0.5, node: true, found: {missing_prerequisites: [/etc/cistern/cistern-exporter.password]}}

rejects_citus_cluster_of_other_major_version:
  citus:
    a: {says: {citus_address: 10.0.0.1, postgresql_version: '16'}, found: {clusters: [{name: 15/citus, directory: /srv}]}}
  errors:
    - [HOST_POSTGRESQL_VERSION_MISMATCH, postgresql_version, 5432, a, 15/citus, /srv, 16, 15, citus_instance, citus_port]

rejects_citus_port_of_cluster_enabled_at_boot:
  citus:
    a:
      says: {citus_address: 10.0.0.1, postgresql_version: '15'}
      found: {clusters: [{}, {name: 15/old, start: manual}, {name: 15/else, port: 5433}]}
  errors:
    - [HOST_POSTGRESQL_PORT_CONFLICT, citus_port, 5432, a, 15/main, /var/lib/postgresql/15/main, pg_conftool 15 main set port N,
       pg_ctlcluster 15 main restart, pg_dropcluster --stop 15 main]

rejects_citus_port_of_default_postgresql_cluster:
  citus:
    a:
      says: {citus_address: 10.0.0.1, postgresql_version: '15'}
      found:
        clusters: [{}]
        listeners: [{port: 5432, address: 127.0.0.1, process: {unit: postgresql@15-main.service}}]
  errors:
    - [HOST_POSTGRESQL_PORT_CONFLICT, citus_port, 5432, a, 15/main, /var/lib/postgresql/15/main, pg_conftool 15 main set port N,
       pg_ctlcluster 15 main restart, pg_dropcluster --stop 15 main]

rejects_citus_port_of_manually_started_cluster:
  citus:
    a:
      says: {citus_address: 10.0.0.1, postgresql_version: '15'}
      found:
        clusters: [{name: 15/old, start: manual}]
        listeners: [{port: 5432, address: 127.0.0.1, process: {unit: postgresql@15-old.service}}]
  errors:
    - [HOST_POSTGRESQL_PORT_CONFLICT, citus_port, 5432, a, 15/old, /var/lib/postgresql/15/main, pg_conftool 15 old set port N,
       pg_ctlcluster 15 old restart, pg_dropcluster --stop 15 old]

rejects_conflicting_server_enabled_at_boot:
  redis:
    a:
      origins: [redis_port]
      says: {redis_port: "6379"}
      found:
        enabled_servers:
          - {unit: redis.service, program: /usr/local/bin/redis-server, conf: /etc/redis/6379.conf, port: 6379, addresses: ['*'], directory: /srv/redis}
          - {unit: other.service, program: /usr/bin/redis-server, conf: /etc/other.conf, port: 6400, addresses: ['*'], directory: /var/lib/redis}
          - {unit: apart.service, program: /usr/bin/redis-server, conf: /etc/apart.conf, port: 6379, addresses: [127.0.0.9], directory: /srv/apart}
  errors:
    - [HOST_CONFLICT_AT_BOOT, redis_port, 'hosts.yml:1', 6379, a, redis.service, /usr/local/bin/redis-server /etc/redis/6379.conf,
       systemctl disable redis.service]
    - [HOST_CONFLICT_AT_BOOT, redis_data_dir, /var/lib/redis, a, other.service, /usr/bin/redis-server /etc/other.conf,
       systemctl disable other.service]

rejects_conflicts_with_manually_installed_monitoring:
  watched:
    a:
      fallback: 203.0.113.11
      watches: true
      found:
        unbindable_addresses: [203.0.113.11]
        local_addresses: [10.0.0.5]
        listeners:
          - {port: 9100, address: '::', process: {unit: node_exporter.service, program: /usr/local/bin/node_exporter}}
          - {port: 9121, process: {unit: unclaimed.service}}
          - {port: 9093, process: {unit: prometheus-alertmanager.service}}
        overrides: {prometheus.service: {unit_file: {path: /etc/systemd/system/prometheus.service, value: /opt/prometheus}}}
  errors:
    - [HOST_PORT_IN_USE, monitoring_node_exporter_port, 9100, a, node_exporter.service, /usr/local/bin/node_exporter,
       systemctl disable --now node_exporter.service]
    - [UNIT_FILE_OVERRIDDEN, monitoring_prometheus_port, a, /etc/systemd/system/prometheus.service, /opt/prometheus, prometheus.service]
    - [HOST_ADDRESS_MISSING, monitoring_address, 'monitoring_address: 10.0.0.5', [a, 203.0.113.11, 10.0.0.5]]

rejects_data_directory_of_other_server:
  redis:
    a:
      says: {redis_data_dir: /srv/redis/}
      found: {servers: [{unit: other.service, program: /usr/local/bin/redis-server, directory: /srv/redis}]}
  errors:
    - [HOST_DIRECTORY_IN_USE, redis_data_dir, /srv/redis/, a, other.service, /usr/local/bin/redis-server, /srv/redis,
       systemctl disable --now other.service]

rejects_port_of_instance_removed_from_inventory:
  redis:
    a:
      says: {redis_instance: new}
      found: {listeners: [{process: {unit: redis-server@old.service, directory: /var/lib/redis/old}}]}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, redis-server@old.service, /usr/bin/redis-server, /var/lib/redis/old,
       systemctl disable --now redis-server@old.service]

rejects_port_published_by_docker:
  redis:
    a: {found: {listeners: [{process: {unit: docker.service, program: /usr/bin/docker-proxy}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, docker.service, /usr/bin/docker-proxy, docker ps --filter publish=6379]

rejects_port_published_by_rootless_container:
  redis:
    a: {found: {listeners: [{process: {unit: user@1000.service, program: /usr/bin/rootlessport}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, user@1000.service, /usr/bin/rootlessport, docker ps --filter publish=6379]

rejects_port_used_by_manually_installed_redis:
  redis:
    a:
      origins: [redis_port]
      says: {redis_port: "6379"}
      found:
        listeners: [{process: {unit: redis.service, program: /usr/local/bin/redis-server, directory: /var/lib/redis}}]
        servers: [{unit: redis.service, program: /usr/local/bin/redis-server, directory: /var/lib/redis}]
  errors:
    - [HOST_PORT_IN_USE, redis_port, 'hosts.yml:1', 6379, a, redis.service, /usr/local/bin/redis-server, /var/lib/redis,
       systemctl disable --now redis.service]

rejects_port_used_by_process_without_unit:
  redis:
    a:
      found:
        listeners: [{process: {unit: session-3.scope, program: /opt/keydb-server, directory: /, name: keydb-server}}]
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, 7, /opt/keydb-server]

rejects_port_used_by_systemd_socket:
  # systemd holds the port for a socket-activated service.
  redis:
    a: {found: {listeners: [{port: 6379, process: {pid: 1, unit: proxy.socket, program: /usr/lib/systemd/systemd}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, proxy.socket, /usr/lib/systemd/systemd, systemctl disable --now proxy.socket]

rejects_port_used_by_unidentified_process:
  redis:
    a: {found: {listeners: [{user: nobody, suspects: [else.service]}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, nobody]

rejects_redis_exporter_before_redis_is_provisioned:
  watched:
    a:
      fallback: 10.0.0.5
      instance: true
      found: {missing_prerequisites: [/etc/cistern/cistern-exporter.password]}
  errors:
    - [HOST_PREREQUISITE_MISSING, a, /etc/cistern/cistern-exporter.password, cistern.core.redis]

rejects_redis_on_port_of_postgresql_cluster:
  redis:
    a:
      says: {redis_port: 5432}
      found:
        clusters: [{}]
        listeners: [{port: 5432, address: 127.0.0.1, process: {unit: postgresql@15-main.service}}]
  errors:
    - [HOST_POSTGRESQL_PORT_CONFLICT, redis_port, 5432, a, 15/main, /var/lib/postgresql/15/main, pg_conftool 15 main set port N,
       pg_ctlcluster 15 main restart, pg_dropcluster --stop 15 main]

rejects_tls_port_in_use:
  redis:
    a:
      says: {redis_group_config: {tls-port: 6390}}
      found: {listeners: [{port: 6390, process: {unit: stunnel4.service, program: /usr/bin/stunnel4}}]}
  errors:
    - [HOST_PORT_IN_USE, tls-port, redis_group_config, 6390, a, stunnel4.service, /usr/bin/stunnel4,
       systemctl disable --now stunnel4.service]

reports_first_conflicting_server_per_port_and_directory:
  redis:
    a:
      found:
        listeners:
          - {address: 127.0.0.1, process: {unit: one.service, program: /one}}
          - {address: 127.0.0.1, process: {unit: two.service, program: /two}}
    b:
      found:
        servers:
          - {pid: 8, unit: one.service, program: /one, directory: /var/lib/redis}
          - {pid: 9, unit: two.service, program: /two, directory: /var/lib/redis}
    c:
      found:
        listeners: [{port: 6390, process: {pid: 8, unit: one.service, program: /one}}]
        servers: [{pid: 8, unit: one.service, program: /one, directory: /var/lib/redis}]
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, one.service, /one, systemctl disable --now one.service]
    - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, b, one.service, /one, systemctl disable --now one.service]
    - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, c, one.service, /one, systemctl disable --now one.service]

reports_running_server_enabled_at_boot_once:
  # A running server is reported for its port or directory, and not again as a conflict at boot.
  redis:
    a:
      found:
        listeners: [{process: {unit: redis.service, program: /opt/redis-server}}]
        enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6379.conf, port: 6379, addresses: ['*'], directory: ''}]
    b:
      found:
        servers: [{unit: redis.service, program: /opt/redis-server, directory: /var/lib/redis}]
        enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6379.conf, port: 6379, addresses: ['*'], directory: ''}]
    c:
      found:
        enabled_servers: [{unit: redis.service, program: /opt/redis-server, conf: /etc/6400.conf, port: 6400, addresses: ['*'], directory: /srv}]
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, redis.service, /opt/redis-server, systemctl disable --now redis.service]
    - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, b, redis.service, /opt/redis-server, systemctl disable --now redis.service]

skips_non_numeric_port:
  # Inventory validation rejects the value, so no conflict is reported here.
  redis:
    a: {says: {redis_port: many}, found: {listeners: [{port: 1, process: {unit: x.service}}]}}

wildcard_bind_conflicts_only_within_address_family:
  redis:
    a: {says: {redis_bind: ['::1']}, found: {listeners: [{address: 0.0.0.0, process: {unit: x.service}}]}}
    b: {says: {redis_bind: ['::1']}, found: {listeners: [{address: '::', process: {unit: x.service, program: /x}}]}}
    c: {says: {redis_bind: [a.net, '::1']}, found: {listeners: [{address: '*', process: {unit: x.service, program: /x}}]}}
    d: {says: {redis_bind: ['-::*']}, found: {listeners: [{address: '::1', process: {unit: x.service, program: /x}}]}}
    e: {says: {redis_bind: ['::*']}, found: {listeners: [{address: 10.0.0.1, process: {unit: x.service, program: /x}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, b, x.service, /x, systemctl disable --now x.service]
    - [HOST_PORT_IN_USE, redis_port, 6379, c, x.service, /x, systemctl disable --now x.service]
    - [HOST_PORT_IN_USE, redis_port, 6379, d, x.service, /x, systemctl disable --now x.service]

wildcard_bind_conflicts_with_any_address:
  redis:
    a: {says: {redis_bind: ['*']}, found: {listeners: [{address: 10.0.0.5, process: {unit: x.service, program: /x}}]}}
  errors:
    - [HOST_PORT_IN_USE, redis_port, 6379, a, x.service, /x, systemctl disable --now x.service]
