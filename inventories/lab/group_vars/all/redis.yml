---
# A throwaway password: lab hosts are reachable only from the controller. It contains spaces, quotes, a hash, a backslash and non-ASCII letters to
# test quoting.
redis_password: 'lab "only" #1 \ it''s für dich'
redis_config:
  maxmemory: 64mb
