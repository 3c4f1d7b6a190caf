---
# Default settings for Redis and Sentinel, from the Redis setup guide. The inventory overrides them.

__redis_baseline:
  timeout: 300
  maxmemory: 256mb
  maxmemory-policy: allkeys-lru
  save: [900 1, 300 10, 60 10000]
  loglevel: notice
  protected-mode: true
  # Record latency spikes above this many milliseconds. This costs nothing if there are none.
  latency-monitor-threshold: 100
  # Without persistence, a server must not load the RDB file of its last full synchronization at startup.
  rdb-del-sync-files: true
  # Otherwise a replica that cannot save crashes at the next write, and restarts with old data. Redis 6 never does that.
  replica-ignore-disk-write-errors: true
# The backlog lets a restarted replica resynchronize partially. With Sentinel, an isolated primary rejects writes before the Sentinels give it up.
# min-replicas-max-lag is the value for the default down-after-milliseconds; plugins/plugin_utils/redis/isolation.py derives it.
__redis_mode_baseline:
  standalone: {}
  # The two buffer sizes are those for the default maxmemory. plugins/plugin_utils/redis/buffers.py scales them.
  replication: {repl-backlog-size: 16mb, client-output-buffer-limit: replica 256mb 0 0}
  sentinel: {repl-backlog-size: 16mb, client-output-buffer-limit: replica 256mb 0 0, min-replicas-to-write: 1, min-replicas-max-lag: 3}
  # A cache keeps serving the other slots if a shard is lost. A diskless sync starts at once, because a primary rarely has a second replica to wait
  # for.
  cluster:
    repl-backlog-size: 16mb
    client-output-buffer-limit: replica 256mb 0 0
    repl-diskless-sync-delay: 0
    cluster-node-timeout: 5000
    # Failure detection starts with an unanswered ping, and the result spreads with the next ping. By default these are 2.5 s apart. Redis 7.2 and
    # later can ping more often.
    cluster-ping-interval: 250
    cluster-require-full-coverage: false
    # Redis 8.0 forces this to 1 in a cluster, so any other value would be reported as drift on every run.
    databases: 1

# Failure detection and failover settings of a Sentinel monitor. redis_sentinel_config overrides them.
__redis_monitor_baseline:
  down-after-milliseconds: 5000
  failover-timeout: 60000
  parallel-syncs: 1
