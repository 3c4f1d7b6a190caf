---
# Servers that run, but do not serve.

redis-max-clients:
  fires:
    have:
      redis2: {redis: {responds: false, login: full, clients: {192.0.2.14: 9990}, info: gone, later: gone, config: gone}}
    findings: [redis2 REDIS_MAX_CLIENTS]
    finding: {severity: warning, evidence: [[192.0.2.14, 9990]]}
  # The server closes connections for another reason.
  quiet:
    have:
      redis2:
        redis: {responds: false, login: '', error: EOF, max_clients: 100, clients: {192.0.2.14: 5}, info: gone, later: gone, config: gone}
    findings: [redis2 REDIS_REJECTS]

redis-rejects:
  fires:
    have:
      redis2: {redis: {responds: false, login: unknown, reply: ERR never seen before, info: gone, later: gone, config: gone}}
    findings: [redis2 REDIS_REJECTS]
    finding: {severity: warning, evidence: [ERR never seen before], fix: tail --lines 30 /var/log/redis/redis-server.log}
  quiet:
    have:
      redis2: {redis: {responds: false, login: '', error: timed out, info: gone, later: gone, config: gone}}
    findings: [redis2 REDIS_HANGS]

sentinel-rejects:
  fires:
    have:
      redis2: {sentinel: {responds: false, login: full, reply: ERR max number of clients reached, monitors: {cache: gone}}}
    findings: [redis2 SENTINEL_REJECTS]
    finding: {evidence: [ERR max number of clients reached]}
  quiet:
    have:
      redis2: {sentinel: {responds: false, login: '', error: timed out, monitors: {cache: gone}}}
    findings: [redis2 SENTINEL_HANGS]

# Without persistence, a restart would lose the only copy of the data.
redis-paused:
  fires:
    have:
      redis1: {redis: {responds: false, login: '', error: timed out, is_paused: true, info: gone, later: gone, config: gone}}
    findings: [redis1 REDIS_PAUSED, redis1 REDIS_PRIMARY_UNAVAILABLE, redis1 SENTINEL_NO_PRIMARY]
    finding: {evidence: [systemctl restart redis-server.service], fix: tail --lines 30 /var/log/redis/redis-server.log}
  quiet:
    have:
      redis2: {redis: {responds: false, login: '', error: timed out, process: T, info: gone, later: gone, config: gone}}
    findings: [redis2 REDIS_HANGS]

# SHUTDOWN NOSAVE would lose writes, so the operator decides.
redis-busy.primary:
  fires:
    have:
      redis1: {redis: {responds: false, login: busy, persistence: rdb, saved_at: 999400, info: gone, later: gone, config: gone}}
    findings: [redis1 REDIS_BUSY, redis1 REDIS_PRIMARY_UNAVAILABLE, redis1 SENTINEL_NO_PRIMARY]
    finding: {evidence: [shutdown nosave, 10 min], fix: redis-cli --askpass script kill}
  quiet:
    have:
      redis1: {redis: {persistence: rdb}}

client-probe-failed:
  fires:
    have:
      watch1: {app: {redis: {192.0.2.11 6379: {failure: {operation: write, reply: ERR never seen before}}}}}
    findings: [watch1 CLIENT_PROBE_FAILED]
    finding: {message: [192.0.2.11 6379], evidence: [ERR never seen before], fix: ''}
  # A site that its standby has replaced is read-only on purpose.
  quiet:
    have:
      watch1: {app: {redis: {192.0.2.11 6379: {failure: {operation: write, reply: NOREPLICAS Not enough good replicas}}}}}
      redis1: {redis: {config: {min-replicas-to-write: '3000001'}}}
      redis2: {redis: {config: {min-replicas-to-write: '3000001'}}}
      redis3: {redis: {config: {min-replicas-to-write: '3000001'}}}
    findings: [redis1 REDIS_SITE_RETIRED]

redis-not-serving:
  fires:
    have:
      redis1: &paused
        redis:
          later: {master_failover_state: waiting-for-sync}
          deployment:
            health:
              - {code: REDIS_NOT_SERVING, problem: timed out, values: {host: redis1, operation: write, error: timed out}}
      redis2: *paused
      redis3: *paused
    findings: [redis1 REDIS_NOT_SERVING]
    finding: {fix: redis-cli --askpass failover abort}
  quiet:
    have:
      redis1: {redis: {later: {master_failover_state: no-failover}}}

acl-default-user-restricted:
  fires:
    have:
      redis1: {redis: {revoked_rules: [+@all], users: {default: {rules: [+@all, -flushall, '~*']}}}}
    findings: [redis1 ACL_DEFAULT_USER_RESTRICTED]
    finding:
      severity: warning
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  # A restore blocks writes on purpose.
  quiet:
    have:
      redis1: &restoring {redis: {revoked_rules: [+@all], users: {cistern-restore: {enabled: true, nopass: false}}}}
      redis2: *restoring
      redis3: *restoring

acl-proxy-user-missing:
  fires:
    want: &proxied
      hosts: {watch1: {redis_proxy_listeners: [{deployment: cache}]}}
    have:
      redis2: &has_proxy_user {redis: {users: {cistern-proxy: {enabled: true, nopass: false}}}}
      redis3: *has_proxy_user
    findings: [redis1 ACL_PROXY_USER_MISSING]
    finding:
      message: [cistern-proxy]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    want: *proxied
    have: {redis1: *has_proxy_user, redis2: *has_proxy_user, redis3: *has_proxy_user}

redis-no-promotable-replica:
  fires:
    have:
      redis2: &barred {redis: {later: {slave_priority: 0}}}
      redis3: *barred
    findings: [redis2 REDIS_NO_PROMOTABLE_REPLICA]
    finding:
      fix: redis-cli --askpass config set replica-priority 100
  # The start guard restores the priority of redis3 when it has synchronized.
  quiet:
    have:
      redis2: *barred
      redis3: {redis: {later: {slave_priority: 0, master_link_status: down, master_link_down_since_seconds: -1}}}
    findings: [redis3 REDIS_REPLICA_LINK_DOWN]

redis-source-retired:
  fires:
    have:
      redis1: {redis: {later: {master_link_status: up}, deployment: {follower: redis1, is_source_retired: true}}}
    findings: [redis1 REDIS_SOURCE_RETIRED]
    finding:
      fix: ''
  quiet:
    have:
      redis1: {redis: {later: {master_link_status: up}, deployment: {follower: redis1}}}
    findings: [redis1 REDIS_SOURCE_FOLLOWED]

redis-replica-not-promoted:
  fires:
    have:
      redis1: &dead {state: unreachable, error: No route to host, machine: gone, redis: gone, sentinel: gone, clock: gone}
      redis2: {redis: {later: {master_link_status: down, slave_repl_offset: 4000}}}
      redis3: {redis: {later: {master_link_status: down}}}
    findings: [redis1 HOST_UNREACHABLE, redis3 REDIS_REPLICA_NOT_PROMOTED]
    finding:
      evidence: [[cistern_target=cache, redis_switchover_to=redis3, cistern_confirm=redis1]]
      fix: ''
  # A replica still reaches the primary.
  quiet:
    have:
      redis1: *dead
    findings: [redis1 HOST_UNREACHABLE]
