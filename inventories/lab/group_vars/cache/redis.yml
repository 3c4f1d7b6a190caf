---
# The first host is the initial primary. After that, Sentinel decides.
redis_deployment: cache
redis_mode: sentinel
# Sentinel cannot store a password that contains spaces or quotes.
redis_password: 'lab-only#1\für$dich{}'
# Clients use this password to discover the primary.
redis_sentinel_password: 'lab-only#6\für$die{Sentinels}'
# The application's login. It can run caches, locks and job queues, and cannot administer Redis.
redis_users:
  - name: chat
    password: 'lab "only" #7 \ it''s für den Chat'
