---
# The first host is the initial primary. After that, Sentinel decides.
redis_deployment: cache
redis_mode: sentinel
# Sentinel cannot store a password that contains spaces or quotes.
redis_password: 'lab-only#1\für$dich{}'
