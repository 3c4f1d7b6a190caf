sentinel-auth-disabled:
  fires:
    have:
      redis2:
        sentinel:
          login: not needed
          reply: ERR AUTH <password> called without any password configured
    findings:
      - redis2 SENTINEL_AUTH_DISABLED
    finding:
      evidence: [ERR AUTH <password> called without any password configured]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          login: accepted

sentinel-conf-broken:
  fires:
    have:
      redis2:
        sentinel:
          file:
            problem:
              code: REDIS_CONFIG_REJECTED
              problem: Bad directive or wrong number of arguments >>> 'maxmemroy 256mb'
    findings:
      - redis2 SENTINEL_CONF_BROKEN
    finding:
      message: [/etc/redis/sentinel.conf]
      evidence: [Bad directive or wrong number of arguments >>> 'maxmemroy 256mb']
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          file:
            exists: false
            mode: ''
          unit:
            load: not-found
    findings:
      - redis2 SENTINEL_MISSING

sentinel-conf-open:
  fires:
    have:
      redis2:
        sentinel:
          file:
            mode: '0644'
    findings:
      - redis2 SENTINEL_CONF_OPEN
    finding:
      message: [/etc/redis/sentinel.conf]
      evidence: ['0644']
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          file:
            mode: '0660'

sentinel-failed:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            active: failed
            sub: failed
            pid: 0
            result: exit-code
            log:
              - '*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***'
              - Reading the configuration file, at line 9
              - requirepass (hidden)
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_FAILED
    finding:
      message: [redis-sentinel.service]
      evidence:
        - redis-sentinel.service
        - [failed, failed]
        - exit-code
        - ['*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***', 'Reading the configuration file, at line 9', requirepass (hidden)]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            active: reloading
            sub: reload

sentinel-failover-in-progress:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              flags:
                - master
                - failover_in_progress
    findings:
      - redis1 SENTINEL_FAILOVER_IN_PROGRESS
      - redis1 SENTINEL_NO_PRIMARY
    finding:
      message: [cache]
      fix: redis-cli --askpass -p 26379 sentinel master cache
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              flags:
                - master

sentinel-file-limit:
  fires:
    have:
      redis2:
        sentinel:
          responds: false
          login: ''
          error: timed out
          process: R
          reached_limit: {soft: 1024, hard: 4096}
          monitors: {cache: gone}
    findings:
      - redis2 SENTINEL_FILE_LIMIT
    finding:
      evidence: [1024]
      fix: 'prlimit --pid 100 --nofile=4096:'
  quiet:
    have:
      redis2:
        sentinel:
          responds: false
          login: ''
          error: timed out
          process: R
          monitors: {cache: gone}
    findings:
      - redis2 SENTINEL_HANGS

sentinel-hangs:
  fires:
    have:
      redis2:
        sentinel:
          responds: false
          login: ''
          error: timed out
          endpoints:
            127.0.0.1 26379:
              connects: true
              login: ''
            192.0.2.12 26379:
              connects: true
              login: ''
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_HANGS
    finding:
      evidence: [timed out]
      fix: ps -o pid,stat,pcpu,wchan:20 -p 100; tail --lines 30 /var/log/redis/redis-sentinel.log
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_STOPPED

sentinel-isolated:
  fires:
    have:
      redis3:
        sentinel:
          monitors:
            cache:
              has_quorum: false
              quorum_reply: NOQUORUM 1 usable Sentinels.
              flags:
                - master
                - s_down
              sentinels:
                192.0.2.11 26379:
                  - sentinel
                  - s_down
                192.0.2.12 26379:
                  - sentinel
                  - s_down
    findings:
      - redis3 SENTINEL_ISOLATED
    finding:
      message: [cache]
      evidence: [NOQUORUM 1 usable Sentinels.]
      fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.11 26379
  quiet:
    have:
      redis3:
        sentinel:
          monitors:
            cache:
              flags:
                - master

sentinel-missing:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
            load: not-found
            enabled: ''
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_MISSING
    finding:
      evidence: [redis-sentinel.service]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            load: masked

sentinel-no-primary.disagree:
  fires:
    have:
      redis3:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
    findings:
      - redis1 SENTINEL_NO_PRIMARY
    finding:
      message: [cache]
      evidence: [[redis1, redis1], [redis2, redis1], [redis3, redis2]]
      fix: redis-cli --askpass -p 26379 sentinel get-master-addr-by-name cache
  # The Sentinel that disagrees has no quorum.
  quiet:
    have:
      redis3:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
              has_quorum: false
              quorum_reply: NOQUORUM 1 usable Sentinels.
    findings:
      - redis3 SENTINEL_ISOLATED

sentinel-no-primary.unknown-primary:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.99 6379
      redis2:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.99 6379
      redis3:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.99 6379
    findings:
      - redis1 SENTINEL_NO_PRIMARY
    finding:
      message: [cache, 192.0.2.99 6379]
      evidence: [192.0.2.99 6379]
      fix: redis-cli --askpass -p 26379 sentinel master cache
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.11 6379

sentinel-no-primary.wrong-primary:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
      redis2:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
      redis3:
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.12 6379
    findings:
      - redis1 SENTINEL_NO_PRIMARY
    finding:
      message: [cache, redis2]
      evidence: [redis2]
      fix: redis-cli --askpass -p 26379 sentinel master cache
  quiet:
    have:
      redis1:
        redis:
          info:
            redis_version: 7.0.15
          later:
            redis_version: 7.0.15
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.11 6379
      redis2:
        redis:
          info:
            redis_version: 7.0.15
          later:
            redis_version: 7.0.15
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.11 6379
      redis3:
        redis:
          info:
            redis_version: 7.0.15
          later:
            redis_version: 7.0.15
        sentinel:
          monitors:
            cache:
              primary: 192.0.2.11 6379

sentinel-no-quorum:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
      redis3:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.13 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
      redis1:
        sentinel:
          monitors:
            cache:
              has_quorum: false
              quorum_reply: NOQUORUM 1 usable Sentinels.
              sentinels:
                192.0.2.12 26379:
                  - sentinel
                  - s_down
                192.0.2.13 26379:
                  - sentinel
                  - s_down
    findings:
      - redis1 SENTINEL_NO_QUORUM
      - redis2 SENTINEL_STOPPED
      - redis3 SENTINEL_STOPPED
    finding:
      message: [cache]
      evidence: [[1, 3], 2, NOQUORUM 1 usable Sentinels.]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_STOPPED

sentinel-not-enabled:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            enabled: disabled
    findings:
      - redis2 SENTINEL_NOT_ENABLED
    finding:
      message: [redis-sentinel.service]
      evidence: [redis-sentinel.service, disabled]
      fix: systemctl enable redis-sentinel.service
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            enabled: enabled-runtime

sentinel-not-listening:
  fires:
    have:
      redis2:
        sentinel:
          sockets:
            - address: 127.0.0.1
              port: 26379
              pid: 100
              program: redis-sentinel
          endpoints:
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
    findings:
      - redis2 SENTINEL_NOT_LISTENING
    finding:
      message: [192.0.2.12, 26379]
      evidence: [[127.0.0.1, 26379]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          sockets:
            - address: '*'
              port: 26379
              pid: 100
              program: redis-sentinel

sentinel-not-monitoring:
  fires:
    have:
      redis2:
        sentinel:
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_NOT_MONITORING
    finding:
      message: [cache]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
  # Additional monitors are harmless.
  quiet:
    have:
      redis2:
        sentinel:
          monitors:
            sessions: {}

sentinel-password-refused:
  fires:
    have:
      redis2:
        sentinel:
          login: refused
          reply: WRONGPASS invalid username-password pair or user is disabled.
          responds: false
          endpoints:
            127.0.0.1 26379:
              login: refused
            192.0.2.12 26379:
              login: refused
          monitors:
            cache: gone
          file:
            has_password: false
    findings:
      - redis2 SENTINEL_PASSWORD_REFUSED
    finding:
      message: [redis_sentinel_password]
      evidence: [WRONGPASS invalid username-password pair or user is disabled., /etc/redis/sentinel.conf]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  # The Sentinel accepts the password. A different password in its file is configuration drift.
  quiet:
    have:
      redis2:
        sentinel:
          file:
            has_password: false

sentinel-peer-unreachable:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379:
                  - sentinel
                  - s_down
    findings:
      - redis1 SENTINEL_PEER_UNREACHABLE
    finding:
      message: [redis3]
      evidence: [s_down]
      fix: redis-cli --askpass -p 26379 sentinel sentinels cache
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379:
                  - sentinel
                  - s_down
      redis3:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.13 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis3 SENTINEL_STOPPED

sentinel-port-blocked:
  fires:
    have:
      redis1: &peer {redis: {deployment: {unreachable: {192.0.2.13 26379: timed out}}}}
    findings: [redis3 SENTINEL_PORT_BLOCKED]
    finding:
      message: [redis3, redis1, 192.0.2.13, 26379]
      evidence: [[firewall, ufw, firewalld, nftables]]
      fix: nft list ruleset
  # The Sentinel does not listen on that address, which is reported instead.
  quiet:
    have:
      redis1: *peer
      redis3: {sentinel: {sockets: [], endpoints: {192.0.2.13 26379: {connects: false}}}}
    findings: [redis3 SENTINEL_NOT_LISTENING]

sentinel-port-taken:
  fires:
    have:
      redis2:
        sentinel:
          sockets:
            - address: 192.0.2.12
              port: 26379
              pid: 7
              program: nc
          responds: false
          login: ''
          error: what answers is no Redis
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: what answers is no Redis
            192.0.2.12 26379:
              connects: false
              error: what answers is no Redis
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_PORT_TAKEN
    finding:
      message: [26379]
      evidence: [[nc, 7]]
      fix: ss --listening --tcp --numeric --processes 'sport = :26379'
  # ss cannot always identify the process.
  quiet:
    have:
      redis2:
        sentinel:
          sockets:
            - address: 192.0.2.12
              port: 26379
              pid: 0
              program: ''

sentinel-primary-unreachable:
  fires:
    have:
      redis2:
        sentinel:
          monitors:
            cache:
              flags:
                - master
                - s_down
                - o_down
      redis3:
        sentinel:
          monitors:
            cache:
              flags:
                - master
                - s_down
                - o_down
    findings:
      - redis1 SENTINEL_PRIMARY_UNREACHABLE
    finding:
      message: [cache, redis1]
      evidence: [[o_down, s_down]]
      fix: redis-cli --askpass -p 26379 sentinel master cache
  # The primary is stopped, which is reported instead.
  quiet:
    have:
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
      redis2:
        sentinel:
          monitors:
            cache:
              flags:
                - master
                - s_down
                - o_down
    findings:
      - redis1 REDIS_STOPPED
      - redis1 REDIS_PRIMARY_UNAVAILABLE
      - redis1 SENTINEL_NO_PRIMARY

sentinel-protected:
  fires:
    have:
      redis2:
        sentinel:
          login: protected
          reply: DENIED Redis is running in protected mode
          responds: false
          endpoints:
            127.0.0.1 26379:
              login: protected
            192.0.2.12 26379:
              login: protected
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_PROTECTED
    finding:
      evidence: [DENIED Redis is running in protected mode]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        sentinel:
          reply: PONG

sentinel-quorum-differs:
  fires:
    have:
      redis3:
        sentinel:
          monitors:
            cache:
              quorum: 1
    findings:
      - redis3 SENTINEL_QUORUM_DIFFERS
    finding:
      message: [cache, redis3]
      evidence: [[redis1, 2], [redis2, 2], [redis3, 1], 2]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
  quiet:
    want:
      hosts:
        redis1: {redis_sentinel_quorum: 3}
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              quorum: 3
      redis2:
        sentinel:
          monitors:
            cache:
              quorum: 3
      redis3:
        sentinel:
          monitors:
            cache:
              quorum: 3

sentinel-replica-unreachable:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              replicas:
                192.0.2.13 6379:
                  - slave
                  - s_down
    findings:
      - redis1 SENTINEL_REPLICA_UNREACHABLE
    finding:
      message: [redis3]
      evidence: [s_down]
      fix: redis-cli --askpass -p 26379 sentinel replicas cache
  # The replica is stopped, which is reported instead.
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              replicas:
                192.0.2.13 6379:
                  - slave
                  - s_down
      redis3:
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
            192.0.2.13 6379:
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
      - redis3 REDIS_STOPPED

sentinel-restart-pending:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            replaced: its library libssl.so.3
    findings:
      - redis2 SENTINEL_RESTART_PENDING
    finding:
      message: [libssl.so.3]
      evidence: [7.0.15, 7.0.15]
      fix: systemctl restart redis-sentinel.service
  quiet:
    have:
      redis2:
        sentinel:
          installed: ''

sentinel-restarted:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            restarts: 3
            log:
              - segfault
    findings:
      - redis2 SENTINEL_RESTARTED
    finding:
      message: [redis-sentinel.service]
      evidence: [3, segfault]
      fix: journalctl --unit redis-sentinel.service --lines 100; systemctl reset-failed redis-sentinel.service
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            restarts: 0

sentinel-stale:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              replicas:
                192.0.2.99 6379:
                  - slave
                  - s_down
              sentinels:
                192.0.2.98 26379:
                  - sentinel
    findings:
      - redis1 SENTINEL_STALE
    finding:
      evidence: [[replica, 192.0.2.99 6379, Sentinel, 192.0.2.98 26379]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel --limit redis1,redis2,redis3
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              replicas:
                192.0.2.13 6379:
                  - slave
                  - disconnected

sentinel-stopped:
  fires:
    have:
      redis2:
        sentinel:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            127.0.0.1 26379:
              connects: false
              error: Connection refused
              login: gone
            192.0.2.12 26379:
              connects: false
              error: Connection refused
              login: gone
          responds: false
          login: ''
          error: Connection refused
          sockets: []
          monitors:
            cache: gone
    findings:
      - redis2 SENTINEL_STOPPED
    finding:
      message: [redis-sentinel.service]
      evidence: [redis-sentinel.service, [inactive, dead]]
      fix: systemctl start redis-sentinel.service
  quiet:
    have:
      redis2:
        sentinel:
          unit:
            active: active
            sub: running

sentinel-tilt:
  fires:
    have:
      redis1:
        sentinel:
          tilt: true
    findings:
      - redis1 SENTINEL_TILT
    finding:
      fix: redis-cli --askpass -p 26379 info sentinel
  quiet:
    have:
      redis1:
        sentinel:
          tilt: false

sentinel-too-few:
  fires:
    want:
      groups: {redis_sentinel: [redis1, redis2]}
    have:
      redis3:
        sentinel: gone
      redis1:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379: gone
      redis2:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379: gone
      watch1:
        app:
          sentinels:
            192.0.2.13:26379: gone
    findings:
      - redis1 SENTINEL_TOO_FEW
    finding:
      message: [cache, 2]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              quorum_reply: OK

sentinel-unknown-peer:
  fires:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379: gone
    findings:
      - redis1 SENTINEL_UNKNOWN_PEER
    finding:
      message: [redis3]
      evidence: [1]
      fix: redis-cli --askpass -p 26379 sentinel sentinels cache
  quiet:
    have:
      redis1:
        sentinel:
          monitors:
            cache:
              sentinels:
                192.0.2.13 26379:
                  - sentinel
                  - disconnected

sentinel-unrestricted:
  fires:
    have:
      redis2:
        sentinel:
          unrestricted: true
    findings:
      - redis2 SENTINEL_UNRESTRICTED
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      redis2:
        sentinel:
          unrestricted: false

sentinel-versions-differ:
  fires:
    have:
      redis2:
        sentinel:
          version: 7.0.11
          installed: 7.0.11
    findings:
      - redis2 SENTINEL_VERSIONS_DIFFER
    finding:
      message: [cache, redis2]
      evidence: [[redis1, 7.0.15], [redis2, 7.0.11], [redis3, 7.0.15]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      redis1:
        sentinel:
          version: 7.2.4
          installed: 7.2.4
      redis2:
        sentinel:
          version: 7.2.4
          installed: 7.2.4
      redis3:
        sentinel:
          version: 7.2.4
          installed: 7.2.4
