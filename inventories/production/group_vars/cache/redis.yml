---
# A large cache whose data may be lost. It keeps the baseline's RDB save points.
redis_deployment: cache
redis_mode: sentinel
# The application's login. It can run caches, locks and job queues, and cannot administer Redis.
redis_users:
  - name: chat
    password: "{{ vault_redis_chat_password }}"
