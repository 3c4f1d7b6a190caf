redis-multiple-primaries:
  fires:
    have:
      redis2:
        redis:
          info:
            role: master
            min_slaves_good_slaves: 1
            master_host: gone
            master_port: gone
            master_link_status: gone
            slave_repl_offset: gone
          later:
            role: master
            min_slaves_good_slaves: 1
            master_host: gone
            master_port: gone
            master_link_status: gone
            slave_repl_offset: gone
    findings:
      - redis2 REDIS_MULTIPLE_PRIMARIES
    finding:
      message: [cache, redis1, redis2]
      evidence: [[redis1, primary], [redis2, primary], [redis3, replica]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        redis:
          info:
            master_link_status: up
          later:
            master_link_status: up

redis-primary-unavailable:
  fires:
    have:
      redis1:
        redis:
          info:
            role: slave
            master_host: 192.0.2.12
            master_port: 6379
            master_link_status: up
            master_sync_in_progress: 0
            slave_repl_offset: 5000
            slave0: gone
            slave1: gone
            connected_slaves: 0
          later:
            role: slave
            master_host: 192.0.2.12
            master_port: 6379
            master_link_status: up
            master_sync_in_progress: 0
            slave_repl_offset: 5000
            slave0: gone
            slave1: gone
            connected_slaves: 0
    findings:
      - redis1 REDIS_PRIMARY_UNAVAILABLE
      - redis1 REDIS_REPLICA_DETACHED
      - redis1 SENTINEL_NO_PRIMARY
      - redis2 REDIS_REPLICA_DETACHED
      - redis3 REDIS_REPLICA_DETACHED
    finding:
      message: [cache]
      evidence: [[redis1, replica], [redis2, replica], [redis3, replica]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  # redis2 is the primary after a failover.
  quiet:
    have:
      redis1:
        redis:
          info:
            role: slave
            master_host: 192.0.2.12
            master_port: 6379
            master_link_status: up
            master_sync_in_progress: 0
            slave_repl_offset: 5000
            slave0: gone
            slave1: gone
            connected_slaves: 0
          later:
            role: slave
            master_host: 192.0.2.12
            master_port: 6379
            master_link_status: up
            master_sync_in_progress: 0
            slave_repl_offset: 5000
            slave0: gone
            slave1: gone
            connected_slaves: 0
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
      redis2:
        redis:
          info:
            role: master
            min_slaves_good_slaves: 1
            master_host: gone
            master_port: gone
            master_link_status: gone
            slave_repl_offset: gone
          later:
            role: master
            min_slaves_good_slaves: 1
            master_host: gone
            master_port: gone
            master_link_status: gone
            slave_repl_offset: gone
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
      redis3:
        redis:
          info:
            master_host: 192.0.2.12
          later:
            master_host: 192.0.2.12
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
      watch1:
        app:
          redis:
            192.0.2.11 6379: gone
            192.0.2.12 6379:
              connects: true
              login: accepted
              ms: 0.2
              role: master

redis-proxy-down:
  fires:
    have:
      watch1: {app: gone, proxy: [{code: REDIS_PROXY_DOWN, problem: the proxy has a problem, severity: critical}]}
    findings: [watch1 REDIS_PROXY_DOWN]
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.redis_proxy --limit watch1
  quiet:
    have:
      watch1: {proxy: []}

redis-proxy-no-majority:
  fires:
    have:
      watch1: {proxy: [{code: REDIS_PROXY_NO_MAJORITY, problem: the proxy has a problem, severity: warning}]}
    findings: [watch1 REDIS_PROXY_NO_MAJORITY]
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      watch1: {proxy: []}

redis-proxy-no-primary:
  fires:
    have:
      watch1: {proxy: [{code: REDIS_PROXY_NO_PRIMARY, problem: the proxy has a problem, severity: critical}]}
    findings: [watch1 REDIS_PROXY_NO_PRIMARY]
    finding:
      fix: ''
  quiet:
    have:
      watch1: {proxy: []}

redis-proxy-no-replica:
  fires:
    have:
      watch1: {proxy: [{code: REDIS_PROXY_NO_REPLICA, problem: the proxy has a problem, severity: warning}]}
    findings: [watch1 REDIS_PROXY_NO_REPLICA]
    finding:
      fix: ''
  quiet:
    have:
      watch1: {proxy: []}

redis-proxy-outdated:
  fires:
    have:
      watch1: {proxy: [{code: REDIS_PROXY_OUTDATED, problem: the proxy has a problem, severity: warning}]}
    findings: [watch1 REDIS_PROXY_OUTDATED]
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.redis_proxy --limit watch1
  quiet:
    have:
      watch1: {proxy: []}

redis-replica-detached:
  fires:
    have:
      redis3:
        redis:
          info:
            master_host: 192.0.2.12
          later:
            master_host: 192.0.2.12
    findings:
      - redis3 REDIS_REPLICA_DETACHED
    finding:
      message: [redis2]
      evidence: [192.0.2.12 6379]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis3:
        redis:
          info:
            master_host: 192.0.2.11
          later:
            master_host: 192.0.2.11

redis-replica-lagging:
  fires:
    have:
      redis1:
        redis:
          later:
            master_repl_offset: 9000000
      redis2:
        redis:
          later:
            slave_repl_offset: 9000000
    findings:
      - redis3 REDIS_REPLICA_LAGGING
    finding:
      message: [redis1]
      evidence: [8.6 MiB, 1 s]
      fix: tail --lines 30 /var/log/redis/redis-server.log
  quiet:
    have:
      redis3:
        redis:
          info:
            slave_repl_offset: 4000
          later:
            slave_repl_offset: 4000

redis-replica-link-down:
  fires:
    have:
      redis3:
        redis:
          info:
            master_link_status: down
            master_link_down_since_seconds: 240
          later:
            master_link_status: down
            master_link_down_since_seconds: 240
    findings:
      - redis3 REDIS_REPLICA_LINK_DOWN
    finding:
      message: [redis1]
      evidence: [192.0.2.11 6379, 4 min, cistern.core.redis]
      fix: tail --lines 30 /var/log/redis/redis-server.log
  # The primary is stopped, which is reported instead.
  quiet:
    have:
      redis3:
        redis:
          info:
            master_link_status: down
          later:
            master_link_status: down
      redis1:
        redis:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 6379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.11 6379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          info: gone
          later: gone
          config: gone
    findings:
      - redis1 REDIS_STOPPED
      - redis1 REDIS_PRIMARY_UNAVAILABLE
      - redis1 SENTINEL_NO_PRIMARY

redis-replica-loading:
  fires:
    have:
      redis3:
        redis:
          info:
            master_link_status: down
            master_sync_in_progress: 1
          later:
            master_link_status: down
            master_sync_in_progress: 1
    findings:
      - redis3 REDIS_REPLICA_LOADING
    finding:
      message: [redis3]
      evidence: [192.0.2.11 6379]
      fix: tail --lines 30 /var/log/redis/redis-server.log
  quiet:
    have:
      redis3:
        redis:
          info:
            master_sync_in_progress: 0
          later:
            master_sync_in_progress: 0

redis-too-few-replicas:
  fires:
    have:
      redis1:
        redis:
          info:
            min_slaves_good_slaves: 0
          later:
            min_slaves_good_slaves: 0
    findings:
      - redis1 REDIS_TOO_FEW_REPLICAS
    finding:
      message: [redis1, 0, min-replicas-to-write, 1]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis1:
        redis:
          info:
            min_slaves_good_slaves: 0
          later:
            min_slaves_good_slaves: 0
          config:
            min-replicas-to-write: '0'

replication-full-sync-repeated:
  fires:
    have:
      redis2:
        redis: {full_syncs: 3}
    findings:
      - redis2 REPLICATION_FULL_SYNC_REPEATED
    finding:
      evidence: ['3', client-output-buffer-limit, repl-backlog-size]
      fix: tail --lines 30 /var/log/redis/redis-server.log
  quiet:
    have:
      redis2:
        redis: {full_syncs: 2}

replication-unknown-replica:
  fires:
    have:
      redis1:
        redis:
          info:
            slave2: ip=192.0.2.99,port=6379,state=online,offset=5000,lag=0
          later:
            slave2: ip=192.0.2.99,port=6379,state=online,offset=5000,lag=0
    findings:
      - redis1 REPLICATION_UNKNOWN_REPLICA
    finding:
      evidence: [192.0.2.99 6379]
      fix: redis-cli --askpass info replication
  quiet:
    have:
      redis1:
        redis:
          info:
            slave1: ip=192.0.2.13,port=6379,state=wait_bgsave,offset=0,lag=0
          later:
            slave1: ip=192.0.2.13,port=6379,state=wait_bgsave,offset=0,lag=0

redis-tls-replication-bug:
  fires:
    have:
      redis1: &stalling
        redis:
          info: {valkey_version: 8.1.1}
          later: {valkey_version: 8.1.1}
          version: 8.1.1
          installed: 8.1.1
          config: {tls-replication: "yes"}
      redis2: *stalling
      redis3: *stalling
    findings:
      - redis1 REDIS_TLS_REPLICATION_BUG
    finding:
      message: [cache, 8.1.4, docs/redis/valkey.md]
      evidence: [[redis1, 8.1.1], [redis2, 8.1.1], [redis3, 8.1.1]]
      fix: ""
  quiet:
    have:
      redis1: &plaintext
        redis:
          info: {valkey_version: 8.1.1}
          later: {valkey_version: 8.1.1}
          version: 8.1.1
          installed: 8.1.1
          config: {tls-replication: "no"}
      redis2: *plaintext
      redis3: *plaintext

redis-source-followed:
  fires:
    have:
      redis1:
        redis:
          later: {master_link_status: up}
          deployment:
            follower: redis1
            following: {source: "192.0.2.99:6379", is_link_up: true, lag_bytes: 17}
    findings:
      - redis1 REDIS_SOURCE_FOLLOWED
    finding:
      evidence: ['192.0.2.99:6379, lag 17 B']
      fix: redis-cli --askpass info replication
  quiet:
    have:
      redis1:
        redis:
          later: {master_link_status: up}

redis-source-link-down:
  fires:
    have:
      redis1:
        redis:
          later: {master_link_status: down}
          deployment:
            follower: redis1
            following: {source: "192.0.2.99:6379", is_link_up: false, lag_bytes: 17}
      redis2: {redis: {later: {master_last_io_seconds_ago: 35}}}
    findings:
      - redis1 REDIS_SOURCE_LINK_DOWN
    finding:
      evidence: ['192.0.2.99:6379']
      fix: tail --lines 30 /var/log/redis/redis-server.log
  quiet:
    have:
      redis1:
        redis:
          later: {master_link_status: down}

redis-site-retired:
  fires:
    have:
      redis1: {redis: {config: {min-replicas-to-write: '3000001'}}}
      redis2: {redis: {config: {min-replicas-to-write: '3000001'}}}
      redis3: {redis: {config: {min-replicas-to-write: '3000001'}}}
    findings: [redis1 REDIS_SITE_RETIRED]
    finding: {evidence: [redis_external_primary], fix: ''}
  quiet:
    have:
      redis1: {redis: {config: {min-replicas-to-write: '2'}}}

redis-site-partly-retired:
  fires:
    have:
      redis2: {redis: {config: {min-replicas-to-write: '3000001'}}}
    findings: [redis1 REDIS_SITE_PARTLY_RETIRED]
    finding: {evidence: [redis2]}
  quiet:
    have:
      redis2: {redis: {config: {min-replicas-to-write: '2'}}}

redis-source-ignored:
  fires:
    want: {hosts: {redis1: {redis_external_primary: {host: 192.0.2.99}}}}
    have: &promoted
      redis1: {redis: {users: {cistern-promoted: {enabled: false, nopass: false}}}}
      redis2: {redis: {users: {cistern-promoted: {enabled: false, nopass: false}}}}
      redis3: {redis: {users: {cistern-promoted: {enabled: false, nopass: false}}}}
    findings: [redis1 REDIS_SOURCE_IGNORED]
    finding: {message: [redis_external_primary]}
  quiet:
    have: *promoted
