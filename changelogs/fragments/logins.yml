---
before_upgrade:
  - >-
    If the deployment has `redis_users`, set `app_env_redis_user` to the application's user. To keep the administrator's password in `.env`,
    set it to `default`.
  - >-
    To delete a `previous_password`, first run this version once with it, or pass `-e cistern_confirm=<deployment>`.
changed:
  - >-
    A run that would revoke a working password, remove or disable a connected user, take all its keys, or close a port in use is refused with
    `ACCESS_AT_RISK`. Change passwords with `redis_rotate` or `citus_rotate`, and pass `-e cistern_confirm=<name>` for the other changes.
  - >-
    On a deployment in use, the run that moves the Sentinels or the Cluster bus to or from TLS, and the run that makes client certificates mandatory,
    need `-e cistern_confirm=<deployment>`.
  - >-
    A rotation no longer waits 300 seconds and then revokes a password in use. It stops while a client depends on the old password, and both
    passwords work. Set `app_env_restart`, or pass `-e redis_rotate_grace_seconds=300` or `-e citus_rotate_grace_seconds=300` for a fixed period.
  - "`app_env` writes no password that the servers reject. While they are unreachable, replacing a password needs `-e cistern_confirm=<host>`."
