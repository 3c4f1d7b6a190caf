---
redis_deployment: cache
