families: {user_profile: {over_ttl: 1000, without_ttl: 30}}
instance: {aof: 1, maxmemory: 0}
advice: [ttl_missing, memory_unlimited, ttl_over, persistence]
