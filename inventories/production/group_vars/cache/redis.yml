---
# A large cache whose data may be lost. It keeps the baseline's RDB save points.
redis_deployment: cache
redis_mode: sentinel
redis_group_config:
  maxmemory: 4gb
