says:
  cache_families: {user_profile: {warm: {file: /srv/users.jsonl, every: 15min, after: [restart, failover], existing: replace}}}
families: {user_profile: {warm: {file: /srv/users.jsonl, every: 15min, after: [restart, failover], existing: replace}}}
