---
# The doctor's findings: default severity, troubleshooting topic (`part`) and description (`means`).
# A test compares this list with docs/doctor.md. Each finding has a case file in tests/unit/cases/doctor/findings.
__doctor_findings:
  # Hosts
  host-unreachable: {severity: critical, part: Hosts, means: Ansible cannot reach the host}
  host-not-inspected: {severity: critical, part: Hosts, means: "the host could not be inspected: no Python, no sudo, or a timeout"}
  machine-memory-low: {severity: warning, part: Hosts, means: the machine is almost out of memory}
  memory-oom-kill: {severity: warning, part: Hosts, means: the OOM killer has killed a process in the last 24 hours}
  kernel-overcommit: {severity: warning, part: Hosts, means: "vm.overcommit_memory is not 1; a note in a container"}
  kernel-hugepages: {severity: warning, part: Hosts, means: transparent huge pages are always enabled; a note in a container}
  kernel-somaxconn: {severity: warning, part: Hosts, means: "net.core.somaxconn is below tcp-backlog; a note in a container"}
  clock-unsynchronized: {severity: warning, part: Hosts, means: the clock is not synchronized}
  clock-differs: {severity: warning, part: Hosts, means: the clocks of two hosts differ}
  exporter-exposed: {severity: warning, part: Hosts, means: "any host can use the exporters, because neither systemd nor the firewall filters their ports"}
  redis-py-missing: {severity: critical, part: Hosts, means: "Redis was not inspected because python3-redis is missing; a warning on an application host"}
  disk-full: {severity: critical, part: Hosts, means: a data or log file system is full}
  disk-low: {severity: warning, part: Hosts, means: a data or log file system is low on space}
  disk-inodes: {severity: critical, part: Hosts, means: a data or log file system is almost out of inodes}
  disk-read-only: {severity: critical, part: Hosts, means: a data or log file system is read-only}

  # Connection refused
  redis-missing: {severity: critical, part: Connection refused, means: Redis is not installed, warning_on_replica: true}
  redis-failed: {severity: critical, part: Connection refused, means: the unit has failed, warning_on_replica: true}
  redis-stopped: {severity: critical, part: Connection refused, means: the unit is stopped, warning_on_replica: true}
  redis-start-blocked: {severity: critical, part: Connection refused, means: the start guard has blocked the start, warning_on_replica: true}
  redis-data-corrupt: {severity: critical, part: Connection refused, means: the server cannot load its RDB or AOF files, warning_on_replica: true}
  redis-restarted: {severity: warning, part: Connection refused, means: systemd restarted the service after a failure}
  redis-not-enabled: {severity: warning, part: Connection refused, means: the unit does not start at boot}
  redis-port-taken: {severity: critical, part: Connection refused, means: another program is using the port, warning_on_replica: true}
  redis-not-listening: {severity: critical, part: Connection refused, means: the server is not listening on an inventory address, warning_on_replica: true}
  redis-hangs: {severity: critical, part: Connection refused, means: the server accepts connections but does not respond, warning_on_replica: true}
  redis-busy: {severity: critical, part: Connection refused, means: a script is blocking the server, warning_on_replica: true}
  redis-loading: {severity: critical, part: Connection refused, means: the server is loading its data, warning_on_replica: true}
  redis-protected: {severity: critical, part: Connection refused, means: protected mode rejects remote clients}
  redis-protected-off: {severity: warning, part: Connection refused, means: protected-mode is off}
  redis-conf-broken: {severity: critical, part: Connection refused, means: redis.conf is unreadable or invalid}
  redis-drift: {severity: note, part: Connection refused, means: the running configuration differs from redis.conf}
  redis-restart-pending: {severity: warning, part: Connection refused, means: the server has not been restarted since an upgrade}
  redis-versions-differ: {severity: warning, part: Connection refused, means: the instances of a deployment run different versions}
  redis-security-update-available: {severity: warning, part: Connection refused, means: a security update is available}
  redis-upgrade-available: {severity: note, part: Connection refused, means: a newer package is available}

  # Authentication
  redis-password-refused: {severity: critical, part: Authentication error, means: the server rejects the inventory's password}
  redis-open: {severity: critical, part: Authentication error, means: the server requires no password}
  redis-conf-open: {severity: warning, part: Authentication error, means: redis.conf is accessible to all users}

  # Memory
  memory-full: {severity: critical, part: Memory, means: writes fail because maxmemory is reached and no key can be evicted, warning_on_replica: true}
  memory-near-limit: {severity: warning, part: Memory, means: memory use is close to maxmemory and no key can be evicted}
  memory-at-limit: {severity: note, part: Memory, means: the cache is full and evicts keys as needed}
  memory-unlimited: {severity: warning, part: Memory, means: maxmemory is 0}
  memory-over-machine: {severity: warning, part: Memory, means: maxmemory exceeds the machine's memory}
  memory-evicting: {severity: warning, part: Memory, means: keys were evicted during a one-second sample}
  memory-fragmented: {severity: warning, part: Memory, means: memory fragmentation is high}
  memory-swapped: {severity: warning, part: Memory, means: part of the server's memory is swapped out}
  keys-without-ttl: {severity: note, part: Memory, means: many keys have no TTL; a warning if the policy cannot evict them}

  # Persistence
  save-failed: {severity: critical, part: Persistence, means: "the last snapshot failed; a warning if writes continue", warning_on_replica: true}
  aof-failed: {severity: critical, part: Persistence, means: the AOF cannot be written, warning_on_replica: true}
  aof-rewrite-failed: {severity: warning, part: Persistence, means: the last AOF rewrite failed}
  fork-slow: {severity: warning, part: Persistence, means: the last fork blocked the server for a long time}
  disk-not-writable: {severity: critical, part: Persistence, means: the server cannot write to its data directory}

  # Performance
  slow-commands: {severity: warning, part: Slow, means: the slow log has entries from the last hour}
  latency-events: {severity: warning, part: Slow, means: the latency monitor recorded spikes in the last hour}
  ping-slow: {severity: warning, part: Slow, means: the server responds slowly to a local PING}
  cpu-busy: {severity: warning, part: Slow, means: the server's CPU usage is high}
  replies-large: {severity: note, part: Slow, means: the mean reply is large; check serialization and big keys}
  clients-rejected: {severity: warning, part: Slow, means: connections were rejected; critical if they still are}
  clients-near-limit: {severity: warning, part: Slow, means: connected_clients is close to maxclients}
  clients-blocked: {severity: note, part: Slow, means: clients are waiting in blocking commands}
  env-connect-slow: {severity: warning, part: Slow, means: connecting to Redis from the application host is slow}

  # Hit rate
  hit-rate-low: {severity: warning, part: High miss rate, means: the hit rate is low; the finding names the likely cause}

  # Replication
  replication-no-primary: {severity: critical, part: Replication, means: the deployment has no primary}
  replication-two-primaries: {severity: critical, part: Replication, means: the deployment has several primaries (split brain)}
  replication-wrong-primary: {severity: warning, part: Replication, means: a replica replicates from a server that is not the primary}
  replication-link-down: {severity: warning, part: Replication, means: a replica is disconnected from its running primary}
  replication-syncing: {severity: warning, part: Replication, means: a replica is running a full sync}
  replication-lag: {severity: warning, part: Replication, means: replication lag is high}
  replication-min-replicas: {severity: critical, part: Replication, means: the primary rejects writes because too few replicas are in sync}
  replication-unknown-replica: {severity: warning, part: Replication, means: a connected replica is not in the inventory}

  # Sentinel. One lost Sentinel is a warning; a lost quorum is critical.
  sentinel-missing: {severity: warning, part: Sentinel, means: Sentinel is not installed}
  sentinel-failed: {severity: warning, part: Sentinel, means: the unit has failed}
  sentinel-stopped: {severity: warning, part: Sentinel, means: the unit is stopped}
  sentinel-restarted: {severity: warning, part: Sentinel, means: systemd restarted the service after a failure}
  sentinel-not-enabled: {severity: warning, part: Sentinel, means: the unit does not start at boot}
  sentinel-port-taken: {severity: warning, part: Sentinel, means: another program is using the port}
  sentinel-not-listening: {severity: warning, part: Sentinel, means: the Sentinel is not listening on an inventory address}
  sentinel-hangs: {severity: warning, part: Sentinel, means: the Sentinel accepts connections but does not respond}
  sentinel-protected: {severity: warning, part: Sentinel, means: protected mode rejects remote clients}
  sentinel-conf-broken: {severity: warning, part: Sentinel, means: sentinel.conf is unreadable or invalid}
  sentinel-conf-open: {severity: warning, part: Sentinel, means: sentinel.conf is accessible to all users}
  sentinel-unrestricted: {severity: warning, part: Sentinel, means: the clients' login allows more than discovery}
  sentinel-password-refused: {severity: critical, part: Sentinel, means: the server rejects the inventory's password}
  sentinel-open: {severity: warning, part: Sentinel, means: the server requires no password}
  sentinel-restart-pending: {severity: warning, part: Sentinel, means: the server has not been restarted since an upgrade}
  sentinel-versions-differ: {severity: warning, part: Sentinel, means: the Sentinels run different versions}
  sentinel-no-quorum: {severity: critical, part: Sentinel, means: "the Sentinels have no quorum, so failover is impossible"}
  sentinel-cut-off: {severity: warning, part: Sentinel, means: a Sentinel cannot reach enough of its peers}
  sentinel-too-few: {severity: warning, part: Sentinel, means: the deployment has fewer than three Sentinels}
  sentinel-not-monitoring: {severity: critical, part: Sentinel, means: a Sentinel does not monitor its deployment}
  sentinel-disagree: {severity: critical, part: Sentinel, means: the Sentinels report different primaries}
  sentinel-quorum-differs: {severity: warning, part: Sentinel, means: the quorum differs from the inventory}
  sentinel-unknown-primary: {severity: critical, part: Sentinel, means: the Sentinels report a primary that is not in the inventory}
  sentinel-wrong-primary: {severity: critical, part: Sentinel, means: the Sentinels report a replica as the primary}
  sentinel-primary-down: {severity: critical, part: Sentinel, means: the Sentinels cannot reach a running primary}
  sentinel-replica-down: {severity: warning, part: Sentinel, means: a Sentinel cannot reach a running replica}
  sentinel-sentinel-down: {severity: warning, part: Sentinel, means: a Sentinel cannot reach a running peer}
  sentinel-stale: {severity: warning, part: Sentinel, means: a Sentinel lists replicas or Sentinels that are not in the inventory}
  sentinel-unknown-peer: {severity: warning, part: Sentinel, means: a Sentinel has not discovered one of its peers}
  sentinel-failover: {severity: note, part: Sentinel, means: a failover is in progress}
  sentinel-tilt: {severity: warning, part: Sentinel, means: a Sentinel is in TILT mode and takes no action}

  # Redis Cluster
  cluster-slots-unserved: {severity: critical, part: Cluster, means: some slots are not served by any running node}
  cluster-slots-open: {severity: warning, part: Cluster, means: a slot migration is in progress or was interrupted}
  cluster-keys-stray: {severity: warning, part: Cluster, means: a node has keys in slots that it does not own}
  cluster-epochs: {severity: warning, part: Cluster, means: two primaries have the same configuration epoch}
  cluster-replicas-missing: {severity: warning, part: Cluster, means: a primary has fewer replicas than the inventory declares}
  cluster-replica-colocated: {severity: warning, part: Cluster, means: a replica is on the same machine as its primary}
  cluster-machine-majority: {severity: warning, part: Cluster, means: one machine has half or more of the primaries}
  cluster-settings: {severity: warning, part: Cluster, means: the nodes differ in settings that must be equal}
  cluster-unknown-node: {severity: critical, part: Cluster, means: a member of the cluster is not in the inventory}
  cluster-node-gone: {severity: warning, part: Cluster, means: the cluster still lists a failed node that is not in the inventory}
  cluster-foreign: {severity: critical, part: Cluster, means: a node belongs to another cluster or has unrelated keys}
  cluster-not-joined: {severity: critical, part: Cluster, means: a node has not joined the cluster}
  cluster-bus-blocked: {severity: critical, part: Cluster, means: the cluster bus of a running node is unreachable}
  cluster-down: {severity: critical, part: Cluster, means: nodes reject all clients (CLUSTERDOWN)}
  cluster-address: {severity: critical, part: Cluster, means: a node announces an address that differs from the inventory}
  cluster-bus-open: {severity: note, part: Cluster, means: neither a firewall nor TLS protects the cluster bus}

  # The application's .env file and its connections
  env-missing: {severity: critical, part: Application, means: the .env file is missing or unreadable}
  env-not-inspected: {severity: warning, part: Application, means: the .env file was not checked because python3-dotenv is missing}
  env-database-not-inspected: {severity: warning, part: Application, means: the database was not fully checked because python3-psycopg2 or openssl is missing}
  env-unreadable: {severity: warning, part: Application, means: the .env file has invalid lines or addresses}
  env-incomplete: {severity: critical, part: Application, means: the .env file lacks required keys}
  env-differs: {severity: warning, part: Application, means: the .env file differs from the inventory}
  env-open: {severity: warning, part: Application, means: the .env file is accessible to all users}
  env-no-server: {severity: critical, part: Application, means: REDIS_URL has no host name}
  env-redis-unreachable: {severity: critical, part: Application, means: the application host cannot reach Redis}
  env-redis-protected: {severity: critical, part: Application, means: Redis is in protected mode}
  env-password-refused: {severity: critical, part: Application, means: Redis rejects REDIS_PASSWORD}
  env-not-primary: {severity: critical, part: Application, means: the .env file directs writes to a replica}
  env-replica-unreachable: {severity: warning, part: Application, means: the application host cannot reach a replica}
  env-no-sentinel: {severity: critical, part: Application, means: the application host cannot reach any Sentinel}
  env-sentinel-unreachable: {severity: warning, part: Application, means: the application host cannot reach a running Sentinel}
  env-sentinel-password-refused: {severity: critical, part: Application, means: Sentinel rejects REDIS_SENTINEL_PASSWORD}
  env-sentinel-master: {severity: critical, part: Application, means: no Sentinel monitors REDIS_SENTINEL_MASTER}
  env-sentinels-disagree: {severity: critical, part: Application, means: the Sentinels in the .env file report different primaries}
  env-database-unreachable: {severity: critical, part: Application, means: the application host cannot reach the database}
  env-database-certificate: {severity: critical, part: Application, means: the database's certificate cannot be verified}
  env-database-certificate-expiring: {severity: warning, part: Application, means: the database's certificate expires soon}
  env-database-refused: {severity: critical, part: Application, means: logging in with DATABASE_URL fails}

  # Citus nodes and certificates
  citus-missing: {severity: critical, part: Database, means: PostgreSQL is not installed, warning_on_replica: true}
  citus-failed: {severity: critical, part: Database, means: the unit has failed, warning_on_replica: true}
  citus-stopped: {severity: critical, part: Database, means: the unit is stopped, warning_on_replica: true}
  citus-restarted: {severity: warning, part: Database, means: systemd restarted the service after a failure}
  citus-not-enabled: {severity: warning, part: Database, means: the unit does not start at boot}
  citus-restart-pending: {severity: warning, part: Database, means: the server has not been restarted since an upgrade}
  citus-security-update-available: {severity: warning, part: Database, means: a security update for PostgreSQL is available}
  citus-upgrade-available: {severity: note, part: Database, means: a newer PostgreSQL or Citus package is available}
  citus-shards-missing: {severity: critical, part: Database, means: shards or the shard map are missing}
  citus-node-mismatch: {severity: critical, part: Database, means: a node holds the data of another node or cluster}
  citus-data-missing: {severity: critical, part: Database, means: the data directory is missing or incomplete}
  citus-node-unreachable: {severity: critical, part: Database, means: a running node cannot be queried, warning_on_replica: true}
  citus-node-inactive: {severity: critical, part: Database, means: a node is disabled in the Citus metadata}
  citus-read-only: {severity: critical, part: Database, means: a node rejects writes}
  citus-no-primary: {severity: critical, part: Database, means: a group has no primary}
  citus-multiple-primaries: {severity: critical, part: Database, means: a group has more than one primary}
  citus-standby-not-streaming: {severity: warning, part: Database, means: a standby does not replicate from its primary}
  citus-no-failover-candidate: {severity: warning, part: Database, means: a group has no standby that Patroni can promote (by default a synchronous one)}
  citus-patroni-unavailable: {severity: warning, part: Database, means: Patroni's REST API does not respond}
  citus-patroni-paused: {severity: warning, part: Database, means: automatic failover is paused}
  citus-etcd-unavailable: {severity: warning, part: Database, means: Patroni cannot read from etcd}
  citus-metadata-stale: {severity: warning, part: Database, means: a worker's metadata is outdated}
  citus-not-listening: {severity: critical, part: Database, means: PostgreSQL is not listening on an inventory address, warning_on_replica: true}
  certificate-missing: {severity: critical, part: Database, means: a server's certificate is missing or invalid}
  certificate-expired: {severity: critical, part: Database, means: a server's certificate has expired}
  certificate-expiring: {severity: warning, part: Database, means: a server's certificate expires soon}
