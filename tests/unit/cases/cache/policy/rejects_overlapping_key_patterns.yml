says: {cache_families: {presence: {key: 'user_online:{who}', ttl: 30}}}
origins: {cache_families presence: 'group_vars/cache/cache.yml:3'}
errors:
  - [CACHE_PATTERNS_OVERLAP, presence, cache_families, 'group_vars/cache/cache.yml:3', ['user_online:{who}', 'user_online:{user_id}', 'user_online:x']]
