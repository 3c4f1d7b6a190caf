big_collection_with_ttl_is_not_a_leak:
  families: {user_profile: {type: any, types: {list: 1000}, biggest: [{pattern: 'user_profile:{user_id}', bytes: 2097152}]}}
  advice: [big_values]

ignores_few_keys_without_ttl:
  families: {user_profile: {without_ttl: 10}}
  advice: []

ignores_few_unknown_keys:
  unknown: {keys: 5, bytes: 500, biggest: [{pattern: 'a:*', bytes: 100}], patterns: [{pattern: 'a:*', keys: 5}]}
  advice: []

lists_three_most_common_unknown_key_patterns:
  unknown:
    keys: 40
    bytes: 4000
    biggest: [{pattern: 'a:*', bytes: 100}]
    patterns: [{pattern: 'a:*', keys: 20}, {pattern: 'b:*', keys: 10}, {pattern: 'c:*', keys: 9}, {pattern: 'd:*', keys: 1}]
  advice: [unknown]
  evidence:
    - [40, 3.8 %, 3.9 KiB, 0]
    - [20, 'a:*']
    - [10, 'b:*']
    - [9, 'c:*']

reports_big_average_value_size:
  families: {user_profile: {bytes: 20480000, biggest: [{pattern: 'user_profile:{user_id}', bytes: 20480}]}}
  advice: [big_values]

reports_big_collection_without_ttl_as_leak:
  families: {user_profile: {type: any, types: {list: 1000}, without_ttl: 1, biggest: [{pattern: 'user_profile:{user_id}', bytes: 2097152}]}}
  advice: [leak, big_values]

reports_big_value:
  families: {user_profile: {biggest: [{pattern: 'user_profile:{user_id}', bytes: 204800}]}}
  advice: [big_values]
  evidence: [[user_profile, 'user_profile:{user_id}', 200 KiB, 100 B]]

reports_big_value_of_unknown_key:
  unknown: {keys: 5, bytes: 204800, biggest: [{pattern: 'a:*', bytes: 204400}]}
  advice: [big_values]
  evidence: [['a:*', 200 KiB, 40.0 KiB]]

reports_keys_of_wrong_type:
  families: {user_profile: {wrong_type: 2, types: {string: 998, hash: 2}}}
  advice: [types]
  evidence: [[user_profile, 2, hash, string]]

reports_keys_outside_any_family:
  unknown: {keys: 40, bytes: 4000, without_ttl: 3, biggest: [{pattern: 'a:*', bytes: 100}], patterns: [{pattern: 'a:*', keys: 40}]}
  advice: [unknown]
  evidence:
    - [40, 3.8 %, 3.9 KiB, 3]
    - [40, 'a:*']

reports_keys_without_ttl:
  families: {user_profile: {without_ttl: 30}}
  advice: [ttl_missing]
  severity: high
  evidence: [[user_profile, 30, '1,000', 3.0 %]]

reports_ttl_longer_than_policy:
  families: {user_profile: {over_ttl: 1000}}
  advice: [ttl_over]
  evidence: [[user_profile, '1,000', '1,000', 30 min]]

healthy_cache_gets_no_advice:
  advice: []

sorts_advice_by_importance:
  families: {user_profile: {over_ttl: 1000, without_ttl: 30, types: {list: 1000}, biggest: [{pattern: 'user_profile:{user_id}', bytes: 2097152}]}}
  advice: [ttl_missing, leak, ttl_over, big_values]
