says: {cache_ttls: {CACHE_USER_TTL: 1}}
families: {user_profile: {ttl: 1}}
