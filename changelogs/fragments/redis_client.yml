---
changed:
  - >-
    All connections to Redis and Sentinel use redis-py. The Redis role installs ``python3-redis`` on every instance and Sentinel host. On an
    existing host without it, a run installs the package before it inspects the servers, and restarts nothing. Check mode reports
    ``REDIS_NOT_INSPECTED``, the doctor reports ``redis-py-missing``, and operations fail with ``HOST_PYTHON_LIBRARY_MISSING``. The start guard
    blocks a start that it cannot verify without the library.
fixed:
  - >-
    A run that waited for a failover could fail with "the server closed the connection", because Sentinel closes all connections to a server
    whose role it changes. The client now reconnects and retries a read-only command once. It never repeats a command that changes a server.
