---
fixed:
  - >-
    With `appendonly: true` and `redis_default_user: false`, Redis 7.0 and later and Valkey dropped all transactions, and all scripts with several
    writes, when they loaded the AOF. **Run `cistern.core.redis` before the next restart or reboot.** The run corrects this without a restart.
changed:
  - >-
    With `appendonly` and your own `aclfile`, a run refuses a `default` user that lacks keys or write commands while other users can write, because
    a restart would drop those writes. Give `default` the rules `~* +@all`, and move its clients to a user in `redis_users`.
added:
  - >-
    Runs, reboots and the doctor report a Redis server that skipped commands of its AOF, with `REDIS_DATA_INCOMPLETE`, and state whether the AOF can
    still return them. A planned restart compares the data before and after. See `docs/recovery/redis-incomplete.md`.
