clock-differs:
  fires:
    have:
      redis2:
        clock:
          least: 4.0
          most: 5.0
    findings:
      - redis2 CLOCK_DIFFERS
    finding:
      message: [redis1]
      evidence: [3.5 s]
      fix: timedatectl set-ntp true || apt-get install systemd-timesyncd
  # The measurement takes a second, so this difference is within its uncertainty.
  quiet:
    have:
      redis2:
        clock:
          least: 0.9
          most: 2.5

clock-unsynchronized:
  fires:
    have:
      redis1:
        machine:
          clock:
            synchronized: false
            service: ''
    findings:
      - redis1 CLOCK_UNSYNCHRONIZED
    finding:
      fix: timedatectl set-ntp true || apt-get install systemd-timesyncd
  # A container uses the clock of its host.
  quiet:
    have:
      redis1:
        machine:
          container: true
          clock:
            synchronized: false

disk-full:
  fires:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              free: 1073741824
    findings:
      - redis1 DISK_FULL
    finding:
      message: [/var/lib/redis]
      evidence: [/var/lib/redis, [1.0 GiB, 1.0 %], 100.0 GiB]
      fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
  quiet:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              free: 3221225472
    findings:
      - redis1 DISK_LOW

disk-inodes:
  fires:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              files_free: 10
    findings:
      - redis1 DISK_INODES
    finding:
      message: [/var/lib/redis]
      evidence: [/var/lib/redis, 10, 1000000]
      fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
  # This file system does not report inode counts.
  quiet:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              files: 0
              files_free: 0

disk-low:
  fires:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              free: 9663676416
    findings:
      - redis1 DISK_LOW
    finding:
      message: [/var/lib/redis]
      evidence: [/var/lib/redis, [9.0 GiB, 9.0 %], 100.0 GiB]
      fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
  quiet:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              free: 11811160064

disk-not-writable:
  fires:
    have:
      redis1:
        redis:
          may_write: false
    findings:
      - redis1 DISK_NOT_WRITABLE
    finding:
      message: [/var/lib/redis]
      evidence: [/var/lib/redis]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  # Persistence is disabled.
  quiet:
    have:
      redis1:
        redis:
          may_write: false
          config:
            save: ''
            appendonly: 'no'

disk-read-only:
  fires:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              read_only: true
    findings:
      - redis1 DISK_READ_ONLY
    finding:
      message: [/var/lib/redis]
      evidence: [/var/lib/redis, [60.0 GiB, 60.0 %], 100.0 GiB]
      fix: dmesg | tail -n 30
  quiet:
    have:
      redis1:
        machine:
          disks:
            /var/lib/redis:
              exists: false

host-not-inspected:
  fires:
    have:
      redis3:
        state: failed
        error: Timed out after 45 seconds.
        machine: gone
        redis: gone
        sentinel: gone
        clock: gone
    findings:
      - redis3 HOST_NOT_INSPECTED
    finding:
      # The probes of its peers succeed.
      severity: warning
      evidence: [Timed out after 45 seconds.]
      fix: ansible-playbook -i inventories/staging cistern.core.doctor -e doctor_timeout=300
  # A host outside --limit is not queried.
  quiet:
    have:
      redis3: gone

host-not-inspected.without-sudo:
  fires:
    have:
      redis3: {state: failed, error: Missing sudo password, machine: gone, redis: gone, sentinel: gone, clock: gone}
    findings:
      - redis3 HOST_NOT_INSPECTED
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.doctor -vvv --limit redis3
  quiet:
    have:
      redis3: gone

host-paths-unsafe:
  # The servers must not be reported as down.
  fires:
    have:
      redis1:
        state: refused
        refusal: {code: FILE_LINK_UNTRUSTED, problem: /etc/redis/redis.conf is a symbolic link}
        machine: gone
        redis: gone
        sentinel: gone
        clock: gone
    findings: [redis1 HOST_PATHS_UNSAFE]
    finding:
      evidence: [[FILE_LINK_UNTRUSTED, /etc/redis/redis.conf]]
      fix: ansible-playbook -i inventories/staging cistern.core.doctor --limit redis1
  quiet:
    have:
      redis1: gone

host-unreachable:
  fires:
    have:
      redis3:
        state: unreachable
        error: 'Failed to connect to the host via ssh: No route to host'
        machine: gone
        redis: gone
        sentinel: gone
        clock: gone
    findings:
      - redis3 HOST_UNREACHABLE
    finding:
      evidence: ['Failed to connect to the host via ssh: No route to host']
      fix: ansible -i inventories/staging redis3 -m ansible.builtin.ping
  # A reachable host that returns no data is reported as HOST_NOT_INSPECTED.
  quiet:
    have:
      redis3:
        state: failed
        error: Timed out after 45 seconds.
        machine: gone
        redis: gone
        sentinel: gone
        clock: gone
    findings:
      - redis3 HOST_NOT_INSPECTED

kernel-hugepages:
  fires:
    have:
      redis1:
        machine:
          kernel:
            transparent_hugepage: always
    findings:
      - redis1 KERNEL_HUGEPAGES
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1
  quiet:
    have:
      redis1:
        machine:
          kernel:
            transparent_hugepage: never

kernel-overcommit:
  fires:
    have:
      redis1:
        machine:
          kernel:
            vm.overcommit_memory: '0'
    findings:
      - redis1 KERNEL_OVERCOMMIT
    finding:
      message: [vm.overcommit_memory, 0]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1
  # The setting only matters on hosts with Redis.
  quiet:
    have:
      watch1:
        machine:
          kernel:
            vm.overcommit_memory: '0'

kernel-somaxconn:
  fires:
    have:
      redis1:
        machine:
          container: true
          kernel:
            net.core.somaxconn: '128'
    findings:
      - redis1 KERNEL_SOMAXCONN
    finding:
      message: [tcp-backlog]
      evidence: [[net.core.somaxconn, 128], [tcp-backlog, 511]]
      severity: note
      fix: sysctl net.core.somaxconn=511
  quiet:
    have:
      redis1:
        machine:
          kernel:
            net.core.somaxconn: '511'

machine-memory-low:
  fires:
    have:
      redis1:
        machine:
          memory:
            available: 171798691
    findings:
      - redis1 MACHINE_MEMORY_LOW
    finding:
      evidence: [163.8 MiB, 4.0 GiB]
      fix: ps -eo rss,pid,comm --sort=-rss | head
  quiet:
    have:
      redis1:
        machine:
          memory:
            available: 257698037

memory-oom-kill:
  fires:
    have:
      redis2:
        machine:
          oom_kills:
            - '2026-01-01T10:00:00 redis2 kernel: Out of memory: Killed process 100 (redis-server)'
    findings:
      - redis2 MEMORY_OOM_KILL
    finding:
      evidence: ['2026-01-01T10:00:00 redis2 kernel: Out of memory: Killed process 100 (redis-server)']
      fix: journalctl --since=-24h --grep='oom-kill|Out of memory'
  quiet:
    have:
      redis2:
        machine:
          memory:
            available: 1073741824

monitoring-exporter-exposed:
  fires:
    have:
      redis1:
        machine:
          unfiltered: {prometheus-node-exporter.service: 9100, prometheus-redis-exporter.service: 9121}
          firewalled_ports: [9100]
    findings:
      - redis1 MONITORING_EXPORTER_EXPOSED
    finding:
      evidence: {prometheus-redis-exporter.service: port 9121}
  # Cistern's firewall protects the port.
  quiet:
    have:
      redis1:
        machine:
          unfiltered: {prometheus-redis-exporter.service: 9121}
          firewalled_ports: [9121]

redis-py-missing:
  # The servers must not be reported as down: redis1 is the primary, and two of three Sentinels are unknown.
  fires:
    have:
      redis1: {needs_redis_py: [redis, sentinel], redis: gone, sentinel: gone}
      redis2: {needs_redis_py: [redis, sentinel], redis: gone, sentinel: gone}
    findings:
      - redis1 REDIS_PY_MISSING
      - redis2 REDIS_PY_MISSING
    finding:
      evidence: [python3-redis]
      fix: ansible -i inventories/staging redis1 --become -m ansible.builtin.apt -a name=python3-redis
  quiet:
    have:
      redis3: gone

unit-failed:
  fires:
    have:
      redis1:
        machine:
          failed_units: {cistern-redis-backup-redis1@run.service: the repository is locked}
    findings:
      - redis1 UNIT_FAILED
    finding:
      evidence: {journal: the repository is locked}
  quiet:
    have:
      redis1:
        machine:
          failed_units: {}

log-not-writable:
  fires:
    have:
      redis1:
        start_obstacles:
          redis-server.service:
            - {code: FILE_NEEDED_AT_START, problem: redis cannot write its log, values: {path: /var/log/redis/redis-server.log}}
    findings:
      - redis1 LOG_NOT_WRITABLE
    finding:
      evidence: {reason: redis cannot write its log}
  quiet:
    have:
      redis1:
        start_obstacles: {redis-server.service: []}

unit-cannot-start:
  fires:
    have:
      redis1:
        start_obstacles:
          redis-server.service:
            - {code: UNIT_MASKED, problem: redis-server.service is masked}
    findings:
      - redis1 UNIT_CANNOT_START
    finding:
      fix: systemctl unmask redis-server.service
  quiet:
    have:
      redis1:
        start_obstacles: {redis-server.service: []}

log-not-rotated:
  fires:
    have:
      redis1:
        machine:
          unrotated: {/var/log/redis/redis-server.log: logrotate is not installed}
    findings:
      - redis1 LOG_NOT_ROTATED
    finding:
      evidence: {reason: logrotate is not installed}
  quiet:
    have:
      redis1:
        machine:
          unrotated: {}

log-not-rotated.postgresql:
  fires:
    have:
      db1:
        machine:
          unrotated: {/var/log/postgresql/postgresql-17-citus.log: no rule in /etc/logrotate.d covers it}
    findings: [db1 LOG_NOT_ROTATED]
    finding:
      fix: >-
        printf '%s\n' '"/var/log/postgresql/postgresql-17-citus.log" {' weekly 'rotate 10' copytruncate delaycompress compress missingok
        'su root root' '}' >> /etc/logrotate.d/postgresql-common
  quiet:
    have:
      db1:
        machine:
          unrotated: {}
