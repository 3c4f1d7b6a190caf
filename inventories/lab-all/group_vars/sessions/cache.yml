---
# Sessions are not a cache, so they have no key families and no TTLs in the application's .env.
cache_families: null
