currently_rejected_connections_are_high_severity:
  instance: {rejected: 9, interval: {rejected: 3}}
  advice: [connections]
  severity: high
  evidence: [[9, 3]]

healthy_cache_gets_no_advice:
  advice: []

ignores_aof_error_when_aof_is_disabled:
  instance: {aof: 0, aof_status: err}
  advice: []

ignores_fast_fork:
  instance: {fork_usec: 9000}
  advice: []

ignores_many_pooled_connections:
  instance: {clients: 7000, interval: {connections: 99, commands: 100}}
  advice: []

ignores_old_slow_log_entries:
  instance: {slow_log: {entries: 1, newest: [{at: 990, usec: 52000, command: 'hgetall a'}]}, at: 90000}
  advice: []

lists_three_slowest_commands:
  instance:
    slow_log:
      entries: 4
      newest:
        - {at: 990, usec: 20000, command: get a}
        - {at: 991, usec: 50000, command: get b}
        - {at: 992, usec: 30000, command: get c}
        - {at: 993, usec: 40000, command: get d}
  advice: [slow]
  evidence:
    - [get b, 50.0 ms]
    - [get d, 40.0 ms]
    - [get c, 30.0 ms]

previously_rejected_connections_are_medium_severity:
  instance: {rejected: 9}
  advice: [connections]
  severity: medium
  evidence: [[9, 0]]

reports_aof_write_error:
  instance: {aof: 1, aof_status: err}
  advice: [persistence_fails, persistence]
  evidence: [[ok, err]]

reports_connections_near_maxclients:
  instance: {clients: 9000}
  advice: [connections]
  evidence: [['9,000', '10,000']]

reports_cost_of_aof_and_slow_fork:
  instance: {aof: 1, fork_usec: 250000}
  advice: [persistence]
  evidence:
    - [250.0 ms]
    - []

reports_failed_snapshot:
  instance: {snapshot_status: err}
  advice: [persistence_fails]
  severity: high

reports_high_connection_churn:
  instance: {interval: {connections: 400, commands: 1000}}
  advice: [connections]
  evidence: [[400, '1,000', 10.0 s]]

reports_latency_event:
  instance: {at: 1000, latency: {events: [{event: fork, at: 900, latest_ms: 120, longest_ms: 300}]}}
  advice: [slow]
  evidence: [[fork, 120 ms, 300 ms]]

reports_slow_commands:
  instance: {slow_log: {entries: 1, newest: [{at: 990, usec: 52000, command: 'hgetall a'}]}, at: 1000}
  advice: [slow]
  evidence: [[hgetall a, 52.0 ms]]

reports_slow_ping_and_high_cpu_usage:
  instance: {latency: {ping_usec: 5000}, interval: {cpu_ratio: 0.93}}
  advice: [slow]
  evidence:
    - [5.0 ms]
    - [93.0 %]

reports_use_of_keys_command:
  instance: {by_command: {keys: {calls: 4, usec: 2000000}}}
  advice: [keys_command]
  evidence: [[4, 500.0 ms]]

sorts_advice_by_importance:
  families: {user_profile: {over_ttl: 1000, without_ttl: 30}}
  instance: {aof: 1, maxmemory: 0}
  advice: [ttl_missing, memory_unlimited, ttl_over, persistence]

tolerates_missing_info_fields:
  # Redis 6.0 does not report all of these fields.
  instance: {maxclients: null, clients_memory: null, fork_usec: null, fragmentation: null, used_memory: 70000000, maxmemory: 100000000}
  advice: []

unreachable_instance_gets_no_advice:
  instance: {version: null}
  advice: []
