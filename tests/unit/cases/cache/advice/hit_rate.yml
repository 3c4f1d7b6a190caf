adds_up_flushdb_and_flushall_calls:
  instance: {by_command: {flushdb: {calls: 2, usec: 10}, flushall: {calls: 1, usec: 10}}}
  advice: [flushes]
  evidence: [[3]]

attributes_misses_to_evictions:
  instance: {hits: 1000, misses: 9000, hit_rate: 0.1, evicted: 12}
  advice: [misses]
  evidence:
    - [10.0 %, '10,000']
    - [12]

attributes_misses_to_expiry_above_half:
  instance: {interval: {hits: 600, misses: 900, hit_rate: 0.4, expired: 451}}
  advice: [misses]
  evidence:
    - [40.0 %, '1,500', 10.0 s]
    - [451]

does_not_attribute_misses_to_expiry_at_half:
  instance: {interval: {hits: 600, misses: 900, hit_rate: 0.4, expired: 450}}
  advice: [misses]
  evidence: [[40.0 %, '1,500', 10.0 s]]

ignores_flushes_on_replica:
  instance: {role: replica, by_command: {flushdb: {calls: 1, usec: 10}}}
  advice: []

ignores_hit_rate_with_few_lookups:
  instance: {interval: {hits: 0, misses: 900, hit_rate: 0.0}}
  advice: []

ignores_invalidation_rate_on_replica:
  instance: {role: replica, by_command: {set: {calls: 100, usec: 1}, del: {calls: 1500, usec: 1}}}
  advice: []

ignores_low_invalidation_rate:
  instance: {by_command: {set: {calls: 30000, usec: 1}, del: {calls: 1500, usec: 1}}}
  advice: []

prefers_recent_hit_rate_to_lifetime_hit_rate:
  instance: {interval: {hits: 900, misses: 200, hit_rate: 0.8182}, hits: 1, misses: 100000, hit_rate: 0.0}
  advice: []

reports_flushdb_calls:
  instance: {by_command: {flushdb: {calls: 1, usec: 10}}}
  advice: [flushes]

reports_high_invalidation_rate:
  instance: {by_command: {set: {calls: 3000, usec: 1}, setex: {calls: 1000, usec: 1}, del: {calls: 1500, usec: 1}, unlink: {calls: 900, usec: 1}}}
  advice: [invalidation]
  evidence: [['2,400', '4,000']]

reports_low_hit_rate:
  instance: {interval: {hits: 600, misses: 900, hit_rate: 0.4, expired: 800}}
  advice: [misses]
  evidence:
    - [40.0 %, '1,500', 10.0 s]
    - [800]
