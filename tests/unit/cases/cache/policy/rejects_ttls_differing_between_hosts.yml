hosts: {a: {cache_ttls: {CACHE_USER_TTL: 60}}, b: {}}
errors: [[VAR_DIFFERS_BETWEEN_HOSTS, cache_ttls, cache]]
