---
# The doctor's findings by code. `make docs` generates the tables in docs/reference/doctor.md from this file.
#
#   severity            the default; a finding of the health rules that runs use too carries its own
#   topic, means        the troubleshooting topic, and the description
#   warning_on_replica  the severity is warning on a Redis replica or a Citus standby
#   fails_run           the finding also fails the health check of a run
#   caused_by           the finding is a symptom if its host has one of these findings
#   caused_by_peer      the same for its host, the members of its deployment, and the servers that an application uses
#   caused_by_primary   the same for the primary among those
#   outlasts_cause      the symptom remains when its cause is fixed, so the report keeps its evidence and fix
#   explains_only_timeouts  the finding is the cause of another one only if that is a timeout
#
# A finding about one Redis deployment never explains a finding about another.
# Each finding has a test case in tests/unit/cases/doctor/findings.
__doctor_causes:
  # Groups of findings, which `caused_by` and `caused_by_peer` can name.
  disk: [DISK_FULL, DISK_INODES, DISK_READ_ONLY, DISK_NOT_WRITABLE]
  redis_down: [
    HOST_UNREACHABLE, REDIS_MISSING, REDIS_FAILED, REDIS_STOPPED, REDIS_START_BLOCKED, REDIS_DATA_CORRUPT, REDIS_PORT_TAKEN,
    REDIS_NOT_LISTENING, REDIS_PORT_BLOCKED, REDIS_HANGS, REDIS_PAUSED, REDIS_BUSY, REDIS_MAX_CLIENTS, REDIS_REJECTS, REDIS_LOADING,
    REDIS_PROTECTED, REDIS_PASSWORD_REFUSED, REDIS_DATA_IGNORED, REDIS_DATA_INACCESSIBLE, REDIS_VOLUME_MISSING, REDIS_FILE_LIMIT
  ]
  sentinel_down: [
    HOST_UNREACHABLE, SENTINEL_MISSING, SENTINEL_FAILED, SENTINEL_STOPPED, SENTINEL_PORT_TAKEN, SENTINEL_NOT_LISTENING,
    SENTINEL_PORT_BLOCKED, SENTINEL_HANGS, SENTINEL_REJECTS, SENTINEL_PROTECTED, SENTINEL_PASSWORD_REFUSED, SENTINEL_NOT_MONITORING,
    SENTINEL_FILE_LIMIT, CERTIFICATE_EXPIRED
  ]
  outage: [
    REDIS_PRIMARY_UNAVAILABLE, REDIS_MULTIPLE_PRIMARIES, REDIS_NOT_SERVING, REDIS_DISK_ERROR, REDIS_OUT_OF_MEMORY,
    REDIS_TOO_FEW_REPLICAS, SENTINEL_NO_PRIMARY, CLUSTER_SLOTS_UNCOVERED, CLUSTER_STATE_FAIL, CERTIFICATE_EXPIRED
  ]
  cut_off: [REDIS_NOT_LISTENING, REDIS_PORT_BLOCKED, REDIS_PROTECTED]
  citus_down: [HOST_UNREACHABLE, CITUS_MISSING, CITUS_FAILED, CITUS_STOPPED, CITUS_NOT_LISTENING, CITUS_DATA_MISSING, PROCESS_FROZEN]
  citus_blocked: [CITUS_LOCK_QUEUE, CITUS_COMMITS_BLOCKED]
  citus_closed: [CITUS_NO_PRIMARY, CITUS_NODE_UNREACHABLE, CITUS_POOLER_DOWN, CITUS_PROXY_DOWN, CITUS_PROXY_NO_PRIMARY]
  not_saving: [REDIS_DISK_ERROR, REDIS_PERSISTENCE_FAILED]

__doctor_findings:
  # Hosts
  HOST_UNREACHABLE: {severity: critical, topic: Hosts, means: Ansible cannot reach the host}
  HOST_NOT_INSPECTED:
    severity: critical
    topic: Hosts
    means: "the host could not be inspected: no Python, no sudo, or a timeout; a warning after a timeout if its clients work"
  HOST_SECURITY_UPDATE_AVAILABLE: {severity: warning, topic: Hosts, means: another program that Cistern installs has an update that can contain security fixes}
  HOST_UPGRADE_AVAILABLE: {severity: note, topic: Hosts, means: another program that Cistern installs has a newer package}
  HOST_PATHS_UNSAFE: {severity: critical, topic: Hosts, means: the host was not inspected because a service user has replaced a path with a link}
  MACHINE_MEMORY_LOW: {severity: warning, topic: Hosts, means: the machine is almost out of memory}
  MEMORY_OOM_KILL: {severity: warning, topic: Hosts, means: the OOM killer has killed a process in the last 24 hours}
  KERNEL_OVERCOMMIT: {severity: warning, topic: Hosts, means: "vm.overcommit_memory is not 1; a note in a container"}
  KERNEL_HUGEPAGES: {severity: warning, topic: Hosts, means: transparent huge pages are always enabled; a note in a container}
  KERNEL_SOMAXCONN: {severity: warning, topic: Hosts, means: "net.core.somaxconn is below tcp-backlog; a note in a container"}
  CLOCK_UNSYNCHRONIZED: {severity: warning, topic: Hosts, means: the clock is not synchronized}
  CLOCK_DIFFERS: {severity: warning, topic: Hosts, means: the clocks of two hosts differ}
  MONITORING_EXPORTER_EXPOSED:
    severity: warning
    topic: Hosts
    means: "any host can use the exporters, because neither systemd nor the firewall filters their ports"
  PROCESS_FROZEN: {severity: critical, topic: Hosts, means: "a signal has stopped a process of PostgreSQL, Patroni, PgBouncer, etcd or a proxy"}
  UNIT_FAILED: {severity: warning, topic: Hosts, means: "a backup job, a cache job or an exporter has failed"}
  UNIT_RESTART_PENDING: {severity: warning, topic: Hosts, means: "a proxy, PgBouncer or etcd has not been restarted since an upgrade"}
  UNIT_CANNOT_START: {severity: warning, topic: Hosts, means: "a server's unit is masked, or the server cannot use a file that its next start needs"}
  LOG_NOT_WRITABLE: {severity: warning, topic: Hosts, means: "a server cannot write its log file or directory, so its next start would fail"}
  LOG_NOT_ROTATED: {severity: warning, topic: Hosts, means: "logrotate is missing, does not run, or has no rule for a server's log file"}
  REDIS_PY_MISSING: {severity: critical, topic: Hosts, means: "Redis was not inspected because python3-redis is missing; a warning on an application host"}
  DISK_FULL:
    severity: critical
    topic: Hosts
    means: a data or log file system is full
    caused_by: [CITUS_WAL_FILLS_DISK]
    outlasts_cause: true
  DISK_LOW:
    severity: warning
    topic: Hosts
    means: a data or log file system is low on space
    caused_by: [CITUS_WAL_FILLS_DISK]
  DISK_INODES: {severity: critical, topic: Hosts, means: a data or log file system is almost out of inodes}
  DISK_READ_ONLY: {severity: critical, topic: Hosts, means: a data or log file system is read-only}

  # Connection refused
  REDIS_MISSING: {severity: critical, topic: Connection refused, means: Redis is not installed, warning_on_replica: true}
  REDIS_FAILED:
    severity: critical
    topic: Connection refused
    means: the unit has failed
    warning_on_replica: true
    caused_by: [disk, REDIS_CONF_BROKEN, UNIT_CANNOT_START]
  REDIS_STOPPED: {severity: critical, topic: Connection refused, means: the unit is stopped, warning_on_replica: true}
  REDIS_START_BLOCKED: {severity: critical, topic: Connection refused, means: the start guard has blocked the start, warning_on_replica: true}
  REDIS_DATA_CORRUPT: {severity: critical, topic: Connection refused, means: "the server cannot load its RDB file, AOF or nodes.conf", warning_on_replica: true}
  REDIS_DATA_IGNORED: {severity: critical, topic: Connection refused, means: a start would ignore a file that has other data, warning_on_replica: true}
  REDIS_DATA_INACCESSIBLE: {severity: critical, topic: Connection refused, means: the server's user cannot use a data file, warning_on_replica: true}
  REDIS_VOLUME_MISSING: {severity: critical, topic: Connection refused, means: the volume of the data directory is not mounted, warning_on_replica: true}
  REDIS_AOF_DAMAGED: {severity: critical, topic: Connection refused, means: a running server could not load its AOF after a restart, warning_on_replica: true}
  REDIS_DATA_INCOMPLETE: {severity: critical, topic: Persistence, means: the server has started without all of its data}
  REDIS_RESTARTED:
    severity: warning
    topic: Connection refused
    means: systemd restarted the service after a failure
    caused_by: [disk, not_saving, MEMORY_OOM_KILL]
  REDIS_NOT_ENABLED: {severity: warning, topic: Connection refused, means: the unit does not start at boot}
  REDIS_PORT_TAKEN: {severity: critical, topic: Connection refused, means: another program is using the port, warning_on_replica: true}
  REDIS_NOT_LISTENING: {severity: critical, topic: Connection refused, means: the server is not listening on an inventory address, warning_on_replica: true}
  REDIS_PORT_BLOCKED:
    severity: critical
    topic: Connection refused
    means: "the server responds locally, but its peers cannot reach it; a firewall is the likely cause"
    warning_on_replica: true
    caused_by: [CERTIFICATE_EXPIRED, REDIS_STALLING]
  REDIS_HANGS:
    severity: critical
    topic: Connection refused
    means: the server accepts connections but does not respond
    warning_on_replica: true
    caused_by: [REDIS_STALLING]
  REDIS_FILE_LIMIT: {severity: critical, topic: Connection refused, means: the server has no free file descriptor, warning_on_replica: true}
  REDIS_NOT_SERVING:
    severity: critical
    topic: Connection refused
    means: a test read or write on a primary fails
    fails_run: true
    caused_by: [REDIS_STALLING]
  REDIS_PAUSED: {severity: critical, topic: Connection refused, means: CLIENT PAUSE holds back all commands, warning_on_replica: true}
  REDIS_MAX_CLIENTS: {severity: critical, topic: Connection refused, means: the server rejects connections at maxclients, warning_on_replica: true}
  REDIS_REJECTS:
    severity: critical
    topic: Connection refused
    means: the server returns an unexpected error
    warning_on_replica: true
    caused_by: [CERTIFICATE_EXPIRED, CERTIFICATE_MISSING]
  REDIS_BUSY: {severity: critical, topic: Connection refused, means: a script is blocking the server}
  REDIS_LOADING: {severity: critical, topic: Connection refused, means: the server is loading its data, warning_on_replica: true}
  REDIS_PROTECTED: {severity: critical, topic: Connection refused, means: protected mode rejects remote clients}
  REDIS_PROTECTED_OFF: {severity: warning, topic: Connection refused, means: protected-mode is off}
  REDIS_CONF_BROKEN: {severity: critical, topic: Connection refused, means: redis.conf is unreadable or invalid}
  REDIS_DRIFT: {severity: note, topic: Connection refused, means: the running configuration differs from redis.conf}
  REDIS_RESTART_PENDING: {severity: warning, topic: Connection refused, means: the server has not been restarted since an upgrade}
  REDIS_VERSIONS_DIFFER: {severity: warning, topic: Connection refused, means: the instances of a deployment run different versions}
  REDIS_SECURITY_UPDATE_AVAILABLE: {severity: warning, topic: Connection refused, means: an update that can contain security fixes is available}
  REDIS_UPGRADE_AVAILABLE: {severity: note, topic: Connection refused, means: a newer package is available}
  REDIS_SERIES_AVAILABLE: {severity: note, topic: Connection refused, means: the repositories have a newer series than APT would install}

  # Authentication
  REDIS_PASSWORD_REFUSED: {severity: critical, topic: Authentication error, means: the server rejects the inventory's password}
  REDIS_AUTH_DISABLED: {severity: critical, topic: Authentication error, means: the server requires no password}
  REDIS_CONF_OPEN: {severity: warning, topic: Authentication error, means: redis.conf is accessible to all users}
  ACL_USER_UNDECLARED: {severity: warning, topic: Authentication error, means: an enabled ACL user is neither in redis_users nor Cistern's own}
  SENTINEL_UNMANAGED_USER: {severity: warning, topic: Authentication error, means: a Sentinel has an enabled ACL user that is not Cistern's own}
  ACL_USER_NOPASS: {severity: warning, topic: Authentication error, means: an enabled ACL user accepts any password}
  ACL_USER_INCONSISTENT: {severity: warning, topic: Authentication error, means: an ACL user differs between the instances of a deployment}
  ACL_DEFAULT_USER_RESTRICTED:
    severity: critical
    topic: Authentication error
    means: the default user has lost permissions; a warning if clients can still read and write and the AOF is off
    warning_on_replica: true
  ACL_PROXY_USER_MISSING: {severity: critical, topic: Authentication error, means: the proxies' user is missing or disabled, warning_on_replica: true}
  ACL_REQUESTS_DENIED: {severity: note, topic: Authentication error, means: the server denied commands or logins in the last hour}

  # Memory
  REDIS_OUT_OF_MEMORY:
    severity: critical
    topic: Memory
    means: writes fail because maxmemory is reached and no key can be evicted
    warning_on_replica: true
    fails_run: true
    caused_by: [CLIENT_BUFFERS_LARGE]
  CLIENT_BUFFERS_LARGE: {severity: warning, topic: Memory, means: the unread replies or pending commands of clients take much of the memory}
  MEMORY_NEAR_LIMIT: {severity: warning, topic: Memory, means: memory use is close to maxmemory and no key can be evicted, caused_by: [CLIENT_BUFFERS_LARGE]}
  MEMORY_AT_LIMIT: {severity: note, topic: Memory, means: the cache is full and evicts keys as needed, caused_by: [CLIENT_BUFFERS_LARGE]}
  MEMORY_UNLIMITED: {severity: warning, topic: Memory, means: maxmemory is 0}
  MEMORY_OVER_MACHINE: {severity: warning, topic: Memory, means: maxmemory exceeds the machine's memory}
  MEMORY_EVICTING: {severity: note, topic: Memory, means: keys were evicted during a one-second sample, caused_by: [CLIENT_BUFFERS_LARGE]}
  MEMORY_FRAGMENTED: {severity: warning, topic: Memory, means: memory fragmentation is high}
  MEMORY_SWAPPED: {severity: warning, topic: Memory, means: part of the server's memory is swapped out}
  KEYS_WITHOUT_TTL: {severity: note, topic: Memory, means: many keys of a cache have no TTL; a warning with a volatile-* policy}

  # Persistence
  REDIS_DISK_ERROR:
    severity: critical
    topic: Persistence
    means: the primary rejects writes because it cannot write a snapshot or its AOF
    fails_run: true
    caused_by: [disk]
    outlasts_cause: true
  REDIS_PERSISTENCE_FAILED:
    severity: warning
    topic: Persistence
    means: a snapshot, an AOF write or an AOF rewrite failed, but writes continue
    caused_by: [disk]
    outlasts_cause: true
  BACKUP_TIMER_STOPPED: {severity: warning, topic: Persistence, means: "a timer of the Redis or Citus backup jobs is stopped, disabled or missing"}
  BACKUP_OVERDUE:
    severity: warning
    topic: Persistence
    means: the newest Redis backup, Citus backup or restore point is too old for its schedule
    caused_by: [BACKUP_TIMER_STOPPED, BACKUP_REPOSITORY_NOT_MOUNTED, BACKUP_REPOSITORY_LOST]
    outlasts_cause: true
  BACKUP_SHRUNK: {severity: warning, topic: Persistence, means: the newest Redis backup has far less data than an earlier one}
  BACKUP_REPOSITORY_NOT_MOUNTED: {severity: warning, topic: Persistence, means: the volume of a Redis or Citus backup repository is not mounted}
  BACKUP_REPOSITORY_LOST: {severity: warning, topic: Persistence, means: the directory of a backup repository that was in use is missing or empty}
  FORK_SLOW: {severity: warning, topic: Persistence, means: the last fork blocked the server for a long time}
  DISK_NOT_WRITABLE: {severity: critical, topic: Persistence, means: the server cannot write to its data directory}

  # Performance
  SLOW_COMMANDS: {severity: warning, topic: Slow, means: the slow log has entries from the last hour}
  REDIS_STALLING: {severity: warning, topic: Slow, means: slow commands blocked the server for two seconds of the last minute, explains_only_timeouts: true}
  LATENCY_EVENTS: {severity: warning, topic: Slow, means: the latency monitor recorded spikes in the last hour}
  PING_SLOW: {severity: warning, topic: Slow, means: the server responds slowly to a local PING}
  CPU_BUSY: {severity: warning, topic: Slow, means: the server's CPU usage is high}
  REPLIES_LARGE: {severity: note, topic: Slow, means: the mean reply is large; check serialization and big keys}
  CLIENTS_REJECTED: {severity: warning, topic: Slow, means: connections were rejected; critical if they still are, caused_by: [REDIS_MAX_CLIENTS]}
  CLIENTS_NEAR_LIMIT: {severity: warning, topic: Slow, means: connected_clients is close to maxclients, caused_by: [REDIS_MAX_CLIENTS]}
  CLIENTS_BLOCKED: {severity: note, topic: Slow, means: clients are waiting in blocking commands}
  ENV_CONNECT_SLOW: {severity: warning, topic: Slow, means: connecting to Redis from the application host is slow}

  # The proxies of an application host
  CITUS_PROXY_DOWN: {severity: critical, topic: Connection refused, means: the Citus proxy is not running, fails_run: true, caused_by: [PROCESS_FROZEN]}
  CITUS_PROXY_NO_PRIMARY:
    severity: critical
    topic: Connection refused
    means: the Citus proxy finds no single primary coordinator
    fails_run: true
    caused_by_peer: [CITUS_NO_PRIMARY, CITUS_MULTIPLE_PRIMARIES, CERTIFICATE_EXPIRED]
  CITUS_PROXY_OUTDATED: {severity: warning, topic: Connection refused, means: the proxy's coordinators differ from the inventory}
  REDIS_PROXY_DOWN: {severity: critical, topic: Connection refused, means: the Redis proxy is not running, fails_run: true, caused_by: [PROCESS_FROZEN]}
  REDIS_PROXY_NO_MAJORITY:
    severity: warning
    topic: Connection refused
    means: the proxy reaches the primary but no majority of the Sentinels
    caused_by_peer: [SENTINEL_NO_QUORUM, CERTIFICATE_EXPIRED]
  REDIS_PROXY_NO_PRIMARY:
    severity: critical
    topic: Connection refused
    means: the Redis proxy finds no single primary
    fails_run: true
    caused_by: [REDIS_PROXY_OUTDATED]
    caused_by_peer: [outage]
    caused_by_primary: [cut_off, ACL_PROXY_USER_MISSING, REDIS_STALLING]
  REDIS_PROXY_NO_REPLICA:
    severity: warning
    topic: Connection refused
    means: the proxy's read port has no synchronized replica
    caused_by_peer: [redis_down, REDIS_REPLICA_LINK_DOWN, REDIS_REPLICA_LOADING, ACL_PROXY_USER_MISSING]
  REDIS_PROXY_OUTDATED: {severity: warning, topic: Connection refused, means: the proxy's servers differ from the inventory}

  # Hit rate
  HIT_RATE_LOW:
    severity: warning
    topic: High miss rate
    means: the hit rate of a cache is low; the finding names the likely cause
    caused_by: [CLIENT_BUFFERS_LARGE]

  # Replication
  REDIS_PRIMARY_UNAVAILABLE:
    severity: critical
    topic: Replication
    means: the deployment has no primary
    fails_run: true
    caused_by_primary: [REDIS_STALLING]
    caused_by_peer: [redis_down, REDIS_REPLICA_NOT_PROMOTED]
  REDIS_REPLICA_NOT_PROMOTED:
    severity: critical
    topic: Replication
    means: a primary is down, and its running replica has not taken over
    caused_by_peer: [redis_down]
    outlasts_cause: true
  REDIS_MULTIPLE_PRIMARIES: {severity: critical, topic: Replication, means: the deployment has several primaries (split brain), fails_run: true}
  REDIS_REPLICA_DETACHED:
    severity: warning
    topic: Replication
    means: a replica replicates from a server that is not the primary
    caused_by_peer: [REDIS_PRIMARY_UNAVAILABLE]
  REDIS_REPLICA_LINK_DOWN:
    severity: warning
    topic: Replication
    means: a replica is disconnected from its running primary
    caused_by: [disk, not_saving, REPLICATION_FULL_SYNC_REPEATED, REDIS_PORT_BLOCKED]
    caused_by_peer: [REDIS_PRIMARY_UNAVAILABLE, REDIS_DISK_ERROR, CERTIFICATE_EXPIRED]
    caused_by_primary: [cut_off]
  REDIS_REPLICA_LOADING:
    severity: warning
    topic: Replication
    means: a replica is running a full sync
    caused_by: [disk, not_saving, REPLICATION_FULL_SYNC_REPEATED, REDIS_PORT_BLOCKED]
  REDIS_REPLICA_LAGGING:
    severity: warning
    topic: Replication
    means: replication lag is high
    caused_by: [disk]
    caused_by_peer: [REDIS_PRIMARY_UNAVAILABLE]
    caused_by_primary: [cut_off]
  REDIS_TOO_FEW_REPLICAS:
    severity: critical
    topic: Replication
    means: the primary rejects writes because too few replicas are in sync
    fails_run: true
    caused_by_peer: [redis_down, REDIS_REPLICA_LINK_DOWN, REDIS_REPLICA_LOADING, REDIS_REPLICA_DETACHED, REDIS_MULTIPLE_PRIMARIES]
  REPLICATION_FULL_SYNC_REPEATED:
    severity: warning
    topic: Replication
    means: a replica began three full syncs within an hour
    caused_by: [disk, not_saving]
    caused_by_peer: [REDIS_DISK_ERROR]
  REDIS_TLS_REPLICATION_BUG: {severity: warning, topic: Replication, means: this Valkey release can stop replicating over TLS}
  REDIS_SITE_RETIRED: {severity: warning, topic: Replication, means: the deployment rejects writes because another site was promoted}
  REDIS_SITE_PARTLY_RETIRED: {severity: warning, topic: Replication, means: only some members block writes after another site was promoted}
  REDIS_SOURCE_IGNORED: {severity: note, topic: Replication, means: a promoted deployment ignores its external primary}
  REDIS_SOURCE_FOLLOWED: {severity: note, topic: Replication, means: the deployment follows an external primary with the lag shown}
  REDIS_SOURCE_RETIRED: {severity: warning, topic: Replication, means: "the external primary is retired, so neither site accepts writes"}
  REDIS_SOURCE_LINK_DOWN: {severity: warning, topic: Replication, means: the link to the external primary is down}
  REPLICATION_UNKNOWN_REPLICA: {severity: warning, topic: Replication, means: a connected replica is not in the inventory}

  # Sentinel. One lost Sentinel is a warning; a lost quorum is critical.
  SENTINEL_MISSING: {severity: warning, topic: Sentinel, means: Sentinel is not installed}
  SENTINEL_FAILED:
    severity: warning
    topic: Sentinel
    means: the unit has failed
    caused_by: [disk, SENTINEL_CONF_BROKEN, UNIT_CANNOT_START]
  SENTINEL_STOPPED: {severity: warning, topic: Sentinel, means: the unit is stopped}
  SENTINEL_RESTARTED: {severity: warning, topic: Sentinel, means: systemd restarted the service after a failure}
  SENTINEL_NOT_ENABLED: {severity: warning, topic: Sentinel, means: the unit does not start at boot}
  SENTINEL_PORT_TAKEN: {severity: warning, topic: Sentinel, means: another program is using the port}
  SENTINEL_NOT_LISTENING: {severity: warning, topic: Sentinel, means: the Sentinel is not listening on an inventory address}
  SENTINEL_PORT_BLOCKED:
    severity: warning
    topic: Sentinel
    means: "the Sentinel responds locally, but its peers cannot reach it; a firewall is the likely cause"
    caused_by: [CERTIFICATE_EXPIRED]
  SENTINEL_HANGS: {severity: warning, topic: Sentinel, means: the Sentinel accepts connections but does not respond}
  SENTINEL_FILE_LIMIT: {severity: warning, topic: Sentinel, means: the Sentinel has no free file descriptor}
  SENTINEL_REJECTS:
    severity: warning
    topic: Sentinel
    means: the Sentinel returns an unexpected error
    caused_by: [CERTIFICATE_EXPIRED, CERTIFICATE_MISSING]
  SENTINEL_PROTECTED: {severity: warning, topic: Sentinel, means: protected mode rejects remote clients}
  SENTINEL_CONF_BROKEN: {severity: warning, topic: Sentinel, means: sentinel.conf is unreadable or invalid}
  SENTINEL_CONF_OPEN: {severity: warning, topic: Sentinel, means: sentinel.conf is accessible to all users}
  SENTINEL_UNRESTRICTED: {severity: warning, topic: Sentinel, means: the clients' login allows more than discovery}
  SENTINEL_PASSWORD_REFUSED: {severity: critical, topic: Sentinel, means: the server rejects the inventory's password}
  SENTINEL_AUTH_DISABLED: {severity: warning, topic: Sentinel, means: the server requires no password}
  SENTINEL_RESTART_PENDING: {severity: warning, topic: Sentinel, means: the server has not been restarted since an upgrade}
  SENTINEL_VERSIONS_DIFFER: {severity: warning, topic: Sentinel, means: the Sentinels run different versions}
  SENTINEL_NO_QUORUM:
    severity: critical
    topic: Sentinel
    means: the Sentinels have no quorum, so failover is impossible
    fails_run: true
    caused_by_peer: [sentinel_down]
  SENTINEL_ISOLATED: {severity: warning, topic: Sentinel, means: a Sentinel cannot reach enough of its peers}
  SENTINEL_TOO_FEW: {severity: warning, topic: Sentinel, means: the deployment has fewer than three Sentinels}
  SENTINEL_NOT_MONITORING: {severity: critical, topic: Sentinel, means: a Sentinel does not monitor its deployment}
  SENTINEL_NO_PRIMARY:
    severity: critical
    topic: Sentinel
    means: "the Sentinels report different primaries, or one that is down, a replica or not in the inventory"
    fails_run: true
    caused_by_peer: [REDIS_PRIMARY_UNAVAILABLE, REDIS_MULTIPLE_PRIMARIES, REDIS_DISK_ERROR, REDIS_BUSY, SENTINEL_NOT_MONITORING, CERTIFICATE_EXPIRED]
    caused_by_primary: [cut_off]
  REDIS_NO_PROMOTABLE_REPLICA: {severity: warning, topic: Sentinel, means: "every replica has replica-priority 0, so failover is impossible"}
  SENTINEL_QUORUM_DIFFERS: {severity: warning, topic: Sentinel, means: the quorum differs from the inventory}
  SENTINEL_PRIMARY_UNREACHABLE:
    severity: warning
    topic: Sentinel
    means: some Sentinels consider a running primary down
    caused_by_peer: [disk, not_saving, redis_down, CERTIFICATE_EXPIRED]
  SENTINEL_REPLICA_UNREACHABLE:
    severity: warning
    topic: Sentinel
    means: a Sentinel considers a running replica down
    caused_by_peer: [disk, not_saving, REDIS_LOADING, REDIS_PORT_BLOCKED, REDIS_REPLICA_LOADING, REDIS_RESTARTED, CERTIFICATE_EXPIRED]
  SENTINEL_PEER_UNREACHABLE:
    severity: warning
    topic: Sentinel
    means: a Sentinel cannot reach a running peer
    caused_by_peer: [SENTINEL_PORT_BLOCKED, CERTIFICATE_EXPIRED]
  SENTINEL_STALE: {severity: warning, topic: Sentinel, means: a Sentinel lists replicas or Sentinels that are not in the inventory}
  SENTINEL_UNKNOWN_PEER: {severity: warning, topic: Sentinel, means: a Sentinel has not discovered one of its peers}
  SENTINEL_FAILOVER_IN_PROGRESS: {severity: note, topic: Sentinel, means: a failover is in progress}
  SENTINEL_TILT: {severity: warning, topic: Sentinel, means: a Sentinel is in TILT mode and takes no action}

  # Redis Cluster
  CLUSTER_SLOTS_UNCOVERED:
    severity: critical
    topic: Cluster
    means: some slots are not served by any running node
    fails_run: true
    caused_by_peer: [redis_down, REDIS_REPLICA_NOT_PROMOTED]
  CLUSTER_SLOTS_OPEN: {severity: warning, topic: Cluster, means: a slot migration is in progress or was interrupted}
  CLUSTER_KEYS_STRAY: {severity: warning, topic: Cluster, means: a node has keys in slots that it does not own}
  CLUSTER_EPOCHS: {severity: warning, topic: Cluster, means: two primaries have the same configuration epoch}
  CLUSTER_REPLICAS_MISSING: {severity: warning, topic: Cluster, means: a primary has fewer replicas than the inventory declares}
  CLUSTER_REPLICA_COLOCATED: {severity: warning, topic: Cluster, means: a replica is on the same machine as its primary}
  CLUSTER_MACHINE_MAJORITY: {severity: warning, topic: Cluster, means: one machine has half or more of the primaries}
  CLUSTER_SETTINGS: {severity: warning, topic: Cluster, means: the nodes differ in settings that must be equal}
  CLUSTER_UNKNOWN_NODE: {severity: critical, topic: Cluster, means: a member of the cluster is not in the inventory}
  CLUSTER_NODE_GONE: {severity: warning, topic: Cluster, means: the cluster still lists a failed node that is not in the inventory}
  CLUSTER_FOREIGN_NODE: {severity: critical, topic: Cluster, means: a node belongs to another cluster}
  CLUSTER_JOINING_NODE_HAS_KEYS: {severity: critical, topic: Cluster, means: a node that is not a member has keys}
  CLUSTER_SLOT_OWNERSHIP_CONFLICT: {severity: critical, topic: Cluster, means: a node that is not a member claims the members' slots}
  CLUSTER_DUPLICATE_NODE_ID: {severity: critical, topic: Cluster, means: two nodes have the same ID}
  CLUSTER_NOT_JOINED: {severity: critical, topic: Cluster, means: a node has not joined the cluster}
  CLUSTER_BUS_BLOCKED:
    severity: critical
    topic: Cluster
    means: the cluster bus of a running node is unreachable
    caused_by_peer: [CERTIFICATE_EXPIRED]
  CLUSTER_STATE_FAIL:
    severity: critical
    topic: Cluster
    means: nodes reject all clients (CLUSTERDOWN)
    fails_run: true
    caused_by_peer: [CLUSTER_BUS_BLOCKED]
  CLUSTER_ADDRESS: {severity: critical, topic: Cluster, means: a node announces an address that differs from the inventory}
  CLUSTER_BUS_OPEN: {severity: note, topic: Cluster, means: neither a firewall nor TLS protects the cluster bus}

  # The application's .env file and its connections
  ENV_MISSING: {severity: critical, topic: Application, means: the .env file is missing or unreadable}
  ENV_NOT_INSPECTED: {severity: warning, topic: Application, means: the .env file was not checked because python3-dotenv is missing}
  ENV_DATABASE_NOT_INSPECTED: {severity: warning, topic: Application, means: the database was not fully checked because python3-psycopg2 or openssl is missing}
  ENV_UNREADABLE: {severity: warning, topic: Application, means: the .env file has invalid lines or addresses}
  ENV_INCOMPLETE: {severity: critical, topic: Application, means: the .env file lacks required keys}
  ENV_DIFFERS: {severity: warning, topic: Application, means: the .env file differs from the inventory}
  ENV_OPEN: {severity: warning, topic: Application, means: the .env file is accessible to all users}
  ENV_NO_SERVER: {severity: critical, topic: Application, means: REDIS_URL has no host name}
  ENV_REDIS_UNREACHABLE:
    severity: critical
    topic: Application
    means: the application host cannot reach Redis
    caused_by_peer: [redis_down, REDIS_PROXY_DOWN]
  ENV_REDIS_PROTECTED:
    severity: critical
    topic: Application
    means: Redis is in protected mode
    caused_by_peer: [REDIS_PROTECTED]
  ENV_PASSWORD_REFUSED:
    severity: critical
    topic: Application
    means: Redis rejects the password in REDIS_URL or REDIS_PASSWORD
    caused_by_peer: [REDIS_PASSWORD_REFUSED]
  CLIENT_PROBE_FAILED:
    severity: critical
    topic: Application
    means: a login, a test read or a test write fails on the application's path
    caused_by: [REDIS_PROXY_DOWN, REDIS_PROXY_NO_PRIMARY]
    caused_by_peer: [outage, REDIS_BUSY, REDIS_MAX_CLIENTS, REDIS_FILE_LIMIT]
    caused_by_primary: [ACL_DEFAULT_USER_RESTRICTED, REDIS_STALLING]
  ENV_NOT_PRIMARY:
    severity: critical
    topic: Application
    means: the .env file directs writes to a replica
    caused_by_peer: [REDIS_PRIMARY_UNAVAILABLE, SENTINEL_NO_PRIMARY]
  ENV_REPLICA_UNREACHABLE: {severity: warning, topic: Application, means: the application host cannot reach a replica}
  ENV_NO_SENTINEL:
    severity: critical
    topic: Application
    means: the application host cannot reach any Sentinel
    caused_by_peer: [sentinel_down]
  ENV_SENTINEL_UNREACHABLE:
    severity: warning
    topic: Application
    means: the application host cannot reach a running Sentinel
    caused_by_peer: [CERTIFICATE_EXPIRED]
  ENV_SENTINEL_PASSWORD_REFUSED: {severity: critical, topic: Application, means: Sentinel rejects REDIS_SENTINEL_PASSWORD}
  ENV_SENTINEL_MASTER:
    severity: critical
    topic: Application
    means: no Sentinel monitors REDIS_SENTINEL_MASTER
    caused_by_peer: [SENTINEL_NOT_MONITORING]
  ENV_SENTINELS_DISAGREE:
    severity: critical
    topic: Application
    means: the Sentinels in the .env file report different primaries
    caused_by_peer: [SENTINEL_NO_PRIMARY]
  ENV_DATABASE_UNREACHABLE:
    severity: critical
    topic: Application
    means: the application host cannot reach the database
    caused_by_peer: [citus_down, citus_closed]
  ENV_DATABASE_CERTIFICATE:
    severity: critical
    topic: Application
    means: the database's certificate cannot be verified
    caused_by_peer: [CERTIFICATE_EXPIRED]
  ENV_DATABASE_CERTIFICATE_EXPIRING: {severity: warning, topic: Application, means: the database's certificate expires soon}
  ENV_DATABASE_PROBE_FAILED:
    severity: critical
    topic: Application
    means: "a query with DATABASE_URL fails, times out or cannot write"
    caused_by_peer: [
      disk, citus_down, citus_closed, citus_blocked, CITUS_CONNECTIONS_EXHAUSTED, CITUS_NODE_READ_ONLY, CITUS_XID_WRAPAROUND,
      CITUS_SHARDS_MISSING, CITUS_NODE_DATA_LOST, CITUS_COORDINATOR_DATA_LOST, CERTIFICATE_EXPIRED
    ]
  ENV_DATABASE_REFUSED: {severity: critical, topic: Application, means: logging in with DATABASE_URL fails}

  # Citus nodes and certificates
  CITUS_MISSING: {severity: critical, topic: Database, means: PostgreSQL is not installed, warning_on_replica: true}
  CITUS_FAILED:
    severity: critical
    topic: Database
    means: the unit has failed
    warning_on_replica: true
    caused_by: [disk, CITUS_DATA_MISSING, UNIT_CANNOT_START]
    outlasts_cause: true
  CITUS_STOPPED:
    severity: critical
    topic: Database
    means: the unit is stopped
    warning_on_replica: true
    caused_by: [disk]
    outlasts_cause: true
  CITUS_RESTARTED: {severity: warning, topic: Database, means: systemd restarted the service after a failure}
  CITUS_ROLE_PRIVILEGED: {severity: warning, topic: Database, means: a role has an attribute or a membership that the inventory does not declare}
  CITUS_USER_UNDECLARED: {severity: warning, topic: Database, means: a user was deleted from citus_users but still exists}
  CITUS_ROWS_HIDDEN: {severity: warning, topic: Database, means: row-level security hides every row of a table from the application's login}
  CITUS_OBJECTS_IN_CATALOG: {severity: warning, topic: Database, means: "an administrator's objects are in pg_catalog, which dumps omit"}
  CITUS_BACKUP_INCOMPLETE:
    severity: warning
    topic: Database
    means: no restore point has a backup of exactly the current nodes
    caused_by: [BACKUP_REPOSITORY_NOT_MOUNTED, BACKUP_REPOSITORY_LOST]
    caused_by_peer: [BACKUP_REPOSITORY_NOT_MOUNTED, BACKUP_REPOSITORY_LOST]
  BACKUP_WAL_GAP: {severity: warning, topic: Database, means: the repository lacks a backup or a WAL file of the newest restore point}
  CITUS_BACKUP_UNREADABLE: {severity: warning, topic: Database, means: a primary cannot read the backup repository}
  CITUS_NOT_ENABLED: {severity: warning, topic: Database, means: the unit does not start at boot}
  CITUS_RESTART_PENDING: {severity: warning, topic: Database, means: the server has not been restarted since an upgrade}
  CITUS_SECURITY_UPDATE_AVAILABLE: {severity: warning, topic: Database, means: an update of PostgreSQL or Citus that can contain security fixes is available}
  CITUS_UPGRADE_AVAILABLE: {severity: note, topic: Database, means: a newer PostgreSQL or Citus package is available}
  CITUS_SERIES_AVAILABLE: {severity: note, topic: Database, means: the repositories have a newer Citus series or major version of PostgreSQL}
  CITUS_SHARDS_MISSING: {severity: critical, topic: Database, means: a node lacks some of its shards, fails_run: true}
  CITUS_NODE_DATA_LOST: {severity: critical, topic: Database, means: a worker that should have shards is empty, fails_run: true}
  CITUS_COORDINATOR_DATA_LOST: {severity: critical, topic: Database, means: the coordinator has lost the shard map, fails_run: true}
  CITUS_NODE_IDENTITY_MISMATCH: {severity: critical, topic: Database, means: a node holds the data of another node, fails_run: true}
  CITUS_NODE_FOREIGN: {severity: critical, topic: Database, means: a node holds the data of another cluster, fails_run: true}
  CITUS_NODE_ADDRESS_CHANGED: {severity: warning, topic: Database, means: a node is registered at another address}
  CITUS_DATA_MISSING: {severity: critical, topic: Database, means: the data directory is missing or incomplete}
  CITUS_NODE_UNREACHABLE:
    severity: critical
    topic: Database
    means: a node cannot be queried
    warning_on_replica: true
    fails_run: true
    caused_by: [disk, citus_down, CITUS_LOCK_QUEUE]
    caused_by_peer: [CERTIFICATE_EXPIRED, CITUS_NO_PRIMARY]
  CITUS_NODE_INACTIVE: {severity: critical, topic: Database, means: a node is disabled in the Citus metadata, fails_run: true}
  CITUS_NODE_READ_ONLY:
    severity: critical
    topic: Database
    means: a node rejects writes
    fails_run: true
    caused_by: [CITUS_NO_PRIMARY]
  CITUS_POOLER_DOWN: {severity: critical, topic: Database, means: PgBouncer is not listening on the primary coordinator}
  CITUS_CONNECTIONS_EXHAUSTED:
    severity: critical
    topic: Database
    means: "a connection limit of Citus, the server, a role, the database or the pool is reached"
    warning_on_replica: true
    caused_by_peer: [citus_blocked]
  CITUS_CONNECTIONS_HIGH:
    severity: warning
    topic: Database
    means: the connections are close to a limit
    caused_by_peer: [citus_blocked]
  CITUS_LOCK_QUEUE:
    severity: critical
    topic: Database
    means: an old open or prepared transaction holds locks that block other sessions
    warning_on_replica: true
    caused_by_peer: [CITUS_COMMITS_BLOCKED]
  CITUS_TRANSACTION_IDLE: {severity: warning, topic: Database, means: a session has been idle in a transaction for a long time}
  CITUS_PREPARED_TRANSACTION_OLD: {severity: warning, topic: Database, means: a prepared transaction has not been completed for a long time}
  CITUS_COMMITS_BLOCKED:
    severity: critical
    topic: Database
    means: commits wait for a synchronous standby
    caused_by_peer: [disk, citus_down, CITUS_STANDBY_NOT_STREAMING]
  CITUS_SLOT_RETAINS_WAL: {severity: warning, topic: Database, means: a replication slot is unused or far behind}
  CITUS_ARCHIVE_FAILING:
    severity: warning
    topic: Database
    means: WAL archiving fails or is stalled
    caused_by: [CITUS_BACKUP_UNREADABLE, BACKUP_REPOSITORY_NOT_MOUNTED, BACKUP_REPOSITORY_LOST]
    outlasts_cause: true
  CITUS_WAL_FILLS_DISK: {severity: critical, topic: Database, means: "the data disk is low on space because of a replication slot or failing archiving"}
  CITUS_PAGES_DAMAGED: {severity: critical, warning_on_replica: true, topic: Database, means: the server has read pages with an invalid checksum}
  CITUS_XID_WRAPAROUND: {severity: warning, topic: Database, means: half of the transaction IDs are used; critical shortly before writes stop}
  CITUS_SEQUENCE_LIMIT: {severity: warning, topic: Database, means: a sequence is close to its limit; critical at the limit}
  CITUS_ACTIVITY_NOT_INSPECTED: {severity: warning, topic: Database, means: "the query for a node's sessions, locks and WAL failed"}
  CITUS_NO_PRIMARY:
    severity: critical
    topic: Database
    means: a group has no primary
    caused_by_peer: [disk, citus_down, CITUS_ETCD_UNAVAILABLE]
  CITUS_DISCONNECT_UNAVAILABLE: {severity: warning, topic: Database, means: a node cannot close its connections to a hung former primary}
  CITUS_MULTIPLE_PRIMARIES: {severity: critical, topic: Database, means: a group has more than one primary}
  CITUS_STANDBY_NOT_STREAMING:
    severity: warning
    topic: Database
    means: a standby does not replicate from its primary
    caused_by: [disk, citus_down]
    caused_by_peer: [CERTIFICATE_EXPIRED]
  CITUS_FAILOVER_UNAVAILABLE:
    severity: warning
    topic: Database
    means: "Patroni is paused, or a group has no standby that it can promote"
    caused_by_peer: [CERTIFICATE_EXPIRED]
  CITUS_PATRONI_UNAVAILABLE:
    severity: warning
    topic: Database
    means: Patroni's REST API does not respond
    caused_by: [disk, CERTIFICATE_EXPIRED, PROCESS_FROZEN, CITUS_FAILED]
  CITUS_ETCD_UNAVAILABLE:
    severity: warning
    topic: Database
    means: Patroni cannot read from etcd
    caused_by: [CERTIFICATE_EXPIRED]
    caused_by_peer: [ETCD_NO_QUORUM, ETCD_NO_SPACE, ETCD_ALARM]
  ETCD_NO_QUORUM:
    severity: critical
    topic: Database
    means: no etcd member is healthy
    fails_run: true
    caused_by_peer: [CERTIFICATE_EXPIRED, HOST_UNREACHABLE]
  ETCD_NO_SPACE: {severity: critical, topic: Database, means: etcd rejects writes because its database has reached its quota, fails_run: true}
  ETCD_ALARM: {severity: critical, topic: Database, means: etcd rejects writes because of another alarm, fails_run: true}
  ETCD_MEMBER_DOWN:
    severity: warning
    topic: Database
    means: an etcd member is down or has not joined
    caused_by: [disk, CERTIFICATE_EXPIRED, HOST_UNREACHABLE, PROCESS_FROZEN]
    outlasts_cause: true
  ETCD_MEMBER_UNKNOWN: {severity: warning, topic: Database, means: an etcd member is not in the inventory}
  CITUS_METADATA_NOT_SYNCED: {severity: warning, topic: Database, means: a worker's metadata is outdated}
  CITUS_NOT_LISTENING:
    severity: critical
    topic: Database
    means: PostgreSQL is not listening on an inventory address
    warning_on_replica: true
    caused_by: [disk]
  CERTIFICATE_MISSING: {severity: critical, topic: Database, means: a server's certificate is missing or invalid}
  CERTIFICATE_EXPIRED: {severity: critical, topic: Database, means: a server's certificate has expired}
  CERTIFICATE_EXPIRING: {severity: warning, topic: Database, means: a server's certificate expires soon}
