---
# Everything that the doctor can find: how grave it is, the part of the guide's troubleshooting that it belongs to, and what it
# means. docs/doctor.md has the same table, by test; each has case files in tests/unit/cases/doctor/findings.
__doctor_findings:
  # -- hosts
  host-unreachable: {severity: critical, part: Hosts, means: Ansible cannot reach the host}
  host-silent: {severity: critical, part: Hosts, means: "the host told nothing: no Python, no sudo, or not in time"}
  machine-memory-low: {severity: warning, part: Hosts, means: hardly any memory of the machine is available}
  memory-oom-kill: {severity: warning, part: Hosts, means: the kernel has killed a process for memory within a day}
  kernel-overcommit: {severity: warning, part: Hosts, means: "vm.overcommit_memory is not 1; a note in a container"}
  kernel-hugepages: {severity: warning, part: Hosts, means: "transparent huge pages are always on; a note in a container"}
  kernel-somaxconn: {severity: warning, part: Hosts, means: "net.core.somaxconn is below tcp-backlog; a note in a container"}
  clock-unsynchronized: {severity: warning, part: Hosts, means: nothing keeps the clock right}
  clock-differs: {severity: warning, part: Hosts, means: the clocks of two hosts differ}
  redis-py-missing: {severity: critical, part: Hosts, means: "Redis was not inspected because python3-redis is missing; a warning on an application host"}
  disk-full: {severity: critical, part: Hosts, means: a disk of data or logs has no room}
  disk-low: {severity: warning, part: Hosts, means: a disk of data or logs fills up}
  disk-files: {severity: critical, part: Hosts, means: a disk of data or logs takes no more files}
  disk-read-only: {severity: critical, part: Hosts, means: a disk of data or logs is read-only}

  # -- the guide's "Connection Refused"
  redis-missing: {severity: critical, part: Connection refused, means: Redis is not installed, warning_on_replica: true}
  redis-failed: {severity: critical, part: Connection refused, means: the unit has failed, warning_on_replica: true}
  redis-stopped: {severity: critical, part: Connection refused, means: the unit is stopped, warning_on_replica: true}
  redis-start-blocked: {severity: critical, part: Connection refused, means: the start guard has blocked the start, warning_on_replica: true}
  redis-data-corrupt: {severity: critical, part: Connection refused, means: the server cannot load its RDB or AOF files, warning_on_replica: true}
  redis-restarted: {severity: warning, part: Connection refused, means: it died and systemd started it again}
  redis-not-enabled: {severity: warning, part: Connection refused, means: its unit does not start at boot}
  redis-port-taken: {severity: critical, part: Connection refused, means: another program is using the port, warning_on_replica: true}
  redis-not-listening: {severity: critical, part: Connection refused, means: the server is not listening on an inventory address, warning_on_replica: true}
  redis-hangs: {severity: critical, part: Connection refused, means: the server accepts connections but does not respond, warning_on_replica: true}
  redis-busy: {severity: critical, part: Connection refused, means: a script is blocking the server, warning_on_replica: true}
  redis-loading: {severity: critical, part: Connection refused, means: the server is loading its data, warning_on_replica: true}
  redis-protected: {severity: critical, part: Connection refused, means: protected mode refuses other machines}
  redis-protected-off: {severity: warning, part: Connection refused, means: protected-mode is off}
  redis-conf-broken: {severity: critical, part: Connection refused, means: it would not start with its redis.conf}
  redis-drift: {severity: note, part: Connection refused, means: the running server differs from its file}
  redis-restart-pending: {severity: warning, part: Connection refused, means: an upgrade waits for a restart}
  redis-versions-differ: {severity: warning, part: Connection refused, means: versions differ in a deployment}
  redis-holes: {severity: warning, part: Connection refused, means: the installed package has holes that are known}
  redis-security-offered: {severity: warning, part: Connection refused, means: there is a security update}
  advisories-old: {severity: note, part: Connection refused, means: nobody has looked for new holes of Redis for long}
  redis-upgrade-offered: {severity: note, part: Connection refused, means: there is a newer package}

  # -- "Authentication Error"
  redis-password-refused: {severity: critical, part: Authentication error, means: it refuses the password of the inventory}
  redis-open: {severity: critical, part: Authentication error, means: it asks nobody for a password}
  redis-conf-open: {severity: warning, part: Authentication error, means: everybody on the host may read redis.conf}

  # -- "Memory Issues" and "High Memory Usage"
  memory-full: {severity: critical, part: Memory, means: writes fail because maxmemory is reached and no key can be evicted, warning_on_replica: true}
  memory-near-limit: {severity: warning, part: Memory, means: nothing may be evicted and the memory fills up}
  memory-at-limit: {severity: note, part: Memory, means: a cache is as full as it may be}
  memory-unlimited: {severity: warning, part: Memory, means: maxmemory is 0}
  memory-over-machine: {severity: warning, part: Memory, means: maxmemory is more than the machine has}
  memory-evicting: {severity: warning, part: Memory, means: keys are evicted between two looks a second apart}
  memory-fragmented: {severity: warning, part: Memory, means: much memory is lost to fragmentation}
  memory-swapped: {severity: warning, part: Memory, means: part of the server lies in swap}
  keys-without-ttl: {severity: note, part: Memory, means: "many keys have no time to live; a warning where keys are not evicted"}

  # -- persistence
  save-failed: {severity: critical, part: Persistence, means: "the last snapshot failed; a warning if writes continue", warning_on_replica: true}
  aof-failed: {severity: critical, part: Persistence, means: the AOF cannot be written, warning_on_replica: true}
  aof-rewrite-failed: {severity: warning, part: Persistence, means: the last rewrite of the AOF failed}
  fork-slow: {severity: warning, part: Persistence, means: the last fork held the server up}
  disk-not-writable: {severity: critical, part: Persistence, means: the server may not write into the folder of its data}

  # -- "Slow Cache Operations"
  slow-commands: {severity: warning, part: Slow, means: the slow log has slow commands of the last hour}
  latency-events: {severity: warning, part: Slow, means: the latency monitor has events of the last hour}
  ping-slow: {severity: warning, part: Slow, means: PING is slow on the server's own host}
  cpu-busy: {severity: warning, part: Slow, means: the server keeps its core busy}
  replies-large: {severity: note, part: Slow, means: "the mean reply is large: serialization, big keys"}
  clients-rejected: {severity: warning, part: Slow, means: "connections were rejected; critical where they are just now"}
  clients-near-limit: {severity: warning, part: Slow, means: connected_clients comes near to maxclients}
  clients-blocked: {severity: note, part: Slow, means: clients wait in blocking commands}
  env-connect-slow: {severity: warning, part: Slow, means: the application takes long to connect}

  # -- "High Miss Rate"
  hit-rate-low: {severity: warning, part: High miss rate, means: "most lookups miss, with what makes keys go"}

  # -- replication
  replication-no-primary: {severity: critical, part: Replication, means: no instance is primary}
  replication-two-primaries: {severity: critical, part: Replication, means: more than one is}
  replication-wrong-primary: {severity: warning, part: Replication, means: a replica follows a server that is not the primary}
  replication-link-down: {severity: warning, part: Replication, means: a replica has no link to its running primary}
  replication-syncing: {severity: warning, part: Replication, means: a replica copies all data}
  replication-lag: {severity: warning, part: Replication, means: a replica is behind}
  replication-min-replicas: {severity: critical, part: Replication, means: the primary refuses writes for lack of replicas}
  replication-stranger: {severity: warning, part: Replication, means: a replica is connected that the inventory lacks}

  # -- Sentinel; one that is down is a warning, no quorum is critical
  sentinel-missing: {severity: warning, part: Sentinel, means: Sentinel is not installed}
  sentinel-failed: {severity: warning, part: Sentinel, means: its unit has failed}
  sentinel-stopped: {severity: warning, part: Sentinel, means: its unit is stopped}
  sentinel-restarted: {severity: warning, part: Sentinel, means: it died and systemd started it again}
  sentinel-not-enabled: {severity: warning, part: Sentinel, means: its unit does not start at boot}
  sentinel-port-taken: {severity: warning, part: Sentinel, means: another program has its port}
  sentinel-not-listening: {severity: warning, part: Sentinel, means: it does not listen where clients and others connect}
  sentinel-hangs: {severity: warning, part: Sentinel, means: it takes connections and does not answer}
  sentinel-protected: {severity: warning, part: Sentinel, means: protected mode refuses other machines}
  sentinel-conf-broken: {severity: warning, part: Sentinel, means: it would not start with its sentinel.conf}
  sentinel-conf-open: {severity: warning, part: Sentinel, means: everybody on the host may read sentinel.conf}
  sentinel-password-refused: {severity: critical, part: Sentinel, means: it refuses the password of the inventory}
  sentinel-open: {severity: warning, part: Sentinel, means: it asks nobody for a password}
  sentinel-restart-pending: {severity: warning, part: Sentinel, means: an upgrade waits for a restart}
  sentinel-versions-differ: {severity: warning, part: Sentinel, means: versions of the Sentinels differ}
  sentinel-no-quorum: {severity: critical, part: Sentinel, means: no failover is possible}
  sentinel-cut-off: {severity: warning, part: Sentinel, means: one Sentinel does not reach the others}
  sentinel-too-few: {severity: warning, part: Sentinel, means: there are fewer than three}
  sentinel-not-watching: {severity: critical, part: Sentinel, means: a Sentinel does not watch its deployment}
  sentinel-disagree: {severity: critical, part: Sentinel, means: they name different primaries}
  sentinel-quorum-differs: {severity: warning, part: Sentinel, means: the quorum is not that of the inventory}
  sentinel-stranger-primary: {severity: critical, part: Sentinel, means: they name a primary that the inventory lacks}
  sentinel-wrong-primary: {severity: critical, part: Sentinel, means: they name one that is a replica}
  sentinel-primary-down: {severity: critical, part: Sentinel, means: they do not reach a primary that runs}
  sentinel-replica-down: {severity: warning, part: Sentinel, means: one does not reach a replica that runs}
  sentinel-sentinel-down: {severity: warning, part: Sentinel, means: one does not reach another Sentinel that runs}
  sentinel-stale: {severity: warning, part: Sentinel, means: one knows replicas or Sentinels that the inventory lacks}
  sentinel-unknown-peer: {severity: warning, part: Sentinel, means: one has never heard of another}
  sentinel-failover: {severity: note, part: Sentinel, means: a failover is in progress}
  sentinel-tilt: {severity: warning, part: Sentinel, means: it does not act since time jumped}

  # -- Redis Cluster
  cluster-slots-unserved: {severity: critical, part: Cluster, means: nobody serves some slots}
  cluster-slots-open: {severity: warning, part: Cluster, means: slots are half way from one node to another}
  cluster-keys-stray: {severity: warning, part: Cluster, means: a node has keys of slots that it does not serve}
  cluster-epochs: {severity: warning, part: Cluster, means: two primaries have the same epoch}
  cluster-replicas-missing: {severity: warning, part: Cluster, means: a primary has fewer replicas than the inventory says}
  cluster-replica-beside: {severity: warning, part: Cluster, means: a replica stands on the machine of its primary}
  cluster-machine-majority: {severity: warning, part: Cluster, means: one machine has half or more of the primaries}
  cluster-settings: {severity: warning, part: Cluster, means: nodes differ in what they have to agree on}
  cluster-stranger: {severity: critical, part: Cluster, means: a node is a member that the inventory lacks}
  cluster-node-gone: {severity: warning, part: Cluster, means: the nodes count one in that is gone and not in the inventory}
  cluster-foreign: {severity: critical, part: Cluster, means: a node belongs to another cluster or has keys of its own}
  cluster-apart: {severity: critical, part: Cluster, means: a node is no member}
  cluster-bus-blocked: {severity: critical, part: Cluster, means: nodes do not reach the bus of one that runs}
  cluster-down: {severity: critical, part: Cluster, means: nodes refuse all clients}
  cluster-address: {severity: critical, part: Cluster, means: clients are sent to another address than that of the inventory}
  cluster-bus-open: {severity: note, part: Cluster, means: "the bus has no password: who reaches it can join"}

  # -- the application's .env, and what its host reaches with it
  env-missing: {severity: critical, part: Application, means: there is no .env}
  env-unreadable: {severity: warning, part: Application, means: the .env has lines that are none}
  env-incomplete: {severity: critical, part: Application, means: the .env lacks keys}
  env-differs: {severity: warning, part: Application, means: the .env says something else than the inventory}
  env-open: {severity: warning, part: Application, means: everybody on the host may read the .env}
  env-no-server: {severity: critical, part: Application, means: REDIS_URL names no server}
  env-redis-unreachable: {severity: critical, part: Application, means: Redis is not reached from the host}
  env-redis-protected: {severity: critical, part: Application, means: Redis is in protected mode}
  env-password-refused: {severity: critical, part: Application, means: Redis refuses REDIS_PASSWORD}
  env-not-primary: {severity: critical, part: Application, means: writes go to a replica}
  env-replica-unreachable: {severity: warning, part: Application, means: a replica is not reached from the host}
  env-no-sentinel: {severity: critical, part: Application, means: no Sentinel is reached from the host}
  env-sentinel-unreachable: {severity: warning, part: Application, means: a Sentinel that runs is not reached from the host}
  env-sentinel-password-refused: {severity: critical, part: Application, means: the Sentinels refuse REDIS_SENTINEL_PASSWORD}
  env-sentinel-master: {severity: critical, part: Application, means: no Sentinel knows REDIS_SENTINEL_MASTER}
  env-sentinels-disagree: {severity: critical, part: Application, means: the Sentinels of the .env name different primaries}
  env-database-unreachable: {severity: critical, part: Application, means: the database is not reached from the host}
  env-database-certificate: {severity: critical, part: Application, means: the certificate of the database is not trusted}
  env-database-certificate-ends: {severity: warning, part: Application, means: the certificate of the database ends soon}
  env-database-refused: {severity: critical, part: Application, means: the database refuses DATABASE_URL}

  # -- nodes of Citus
  citus-missing: {severity: critical, part: Database, means: PostgreSQL is not installed}
  citus-failed: {severity: critical, part: Database, means: its unit has failed}
  citus-stopped: {severity: critical, part: Database, means: its unit is stopped}
  citus-restarted: {severity: warning, part: Database, means: it died and systemd started it again}
  citus-not-enabled: {severity: warning, part: Database, means: its unit does not start at boot}
  citus-restart-pending: {severity: warning, part: Database, means: an upgrade waits for a restart}
  citus-security-offered: {severity: warning, part: Database, means: there is a security update of PostgreSQL}
  citus-upgrade-offered: {severity: note, part: Database, means: there is a newer package of PostgreSQL or Citus}
  citus-shards-missing: {severity: critical, part: Database, means: shards or the shard map are missing}
  citus-node-mismatch: {severity: critical, part: Database, means: a node holds the data of another node or cluster}
  citus-data-missing: {severity: critical, part: Database, means: the data directory is missing or incomplete}
  citus-node-unreachable: {severity: critical, part: Database, means: a running node cannot be queried}
  citus-node-inactive: {severity: critical, part: Database, means: a node is disabled in the Citus metadata}
  citus-read-only: {severity: critical, part: Database, means: a node rejects writes}
  citus-metadata-stale: {severity: warning, part: Database, means: a worker's metadata is outdated}
  citus-not-listening: {severity: critical, part: Database, means: it does not listen where clients connect}
  certificate-missing: {severity: critical, part: Database, means: a node has no certificate}
  certificate-ended: {severity: critical, part: Database, means: a certificate of a node has ended}
  certificate-ends: {severity: warning, part: Database, means: a certificate of a node ends soon}
