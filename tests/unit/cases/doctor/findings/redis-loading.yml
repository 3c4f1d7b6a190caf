fires:
  have:
    redis2:
      redis:
        login: loading
        info:
          redis_version: gone
          used_cpu_sys: gone
          used_cpu_user: gone
          loading: 1
          used_memory: gone
          used_memory_rss: gone
          mem_fragmentation_ratio: gone
          maxmemory: gone
          maxmemory_policy: gone
          evicted_keys: gone
          expired_keys: gone
          keyspace_hits: gone
          keyspace_misses: gone
          connected_clients: gone
          blocked_clients: gone
          rejected_connections: gone
          total_commands_processed: gone
          total_net_output_bytes: gone
          latest_fork_usec: gone
          rdb_last_bgsave_status: gone
          rdb_changes_since_last_save: gone
          aof_enabled: gone
          aof_last_write_status: gone
          aof_last_bgrewrite_status: gone
          db0: gone
          role: gone
          connected_slaves: gone
          master_repl_offset: gone
          master_host: gone
          master_port: gone
          master_link_status: gone
          master_sync_in_progress: gone
          master_last_io_seconds_ago: gone
          slave_repl_offset: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_LOADING
  finding:
    severity: warning
    fix: redis-cli --askpass info persistence
quiet:
  have:
    redis2:
      redis:
        info:
          loading: 0
        later:
          loading: 0
