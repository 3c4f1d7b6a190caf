---
# `make docs` generates docs/reference/cache.md from this file.
argument_specs:
  main:
    short_description: Key families, TTLs, invalidation and warming for a Redis cache
    description:
      - A key family is a set of keys with a common pattern and TTL. Declare a deployment's families in its C(group_vars). They determine
        the C(CACHE_*) variables in the application's C(.env), invalidation, warming, the cache report and the cache alerts.
    options:
      cache_families:
        description:
          - Key families by name. Each requires C(key) and C(ttl). Deleting a family removes its jobs and access rules, and leaves its keys.
          - C(key) is a pattern whose placeholders match any text without a colon. C(type) is the Redis data type. C(ttl) is a number of
            seconds or a name in O(cache_ttls). C(jitter) is the maximum percentage by which warming shortens the TTL. C(invalidated_by)
            maps events to the key patterns that they delete.
          - C(warm) configures cache warming. The source is C(sql), with optional C(parameters), or C(file). C(every) is an interval in
            systemd's syntax, shorter than the TTL. C(after) lists the triggers C(restart) and C(failover). C(existing) is C(keep) or C(replace).
          - B(On change:) live. Keys stay as they are. Deleting the last family removes the jobs, their credentials, their Redis users and
            the metrics; the program, its system users and its progress files remain.
        type: dict
        default: {}
      cache_ttls:
        description:
          - TTLs in seconds, by their variable names in the application's C(.env).
          - B(On change:) live. Existing keys keep their TTLs. Run C(cistern.core.app_env) to update the application.
        type: dict
        default: {}
      cache_events:
        description:
          - Invalidation events, each with the list of its arguments.
          - B(On change:) live.
        type: dict
        default: {}
      cache_warm_database:
        description:
          - The source database for SQL warming queries. Omitted settings default to the inventory's Citus cluster, if there is one.
          - C(user) should be a read-only role. Its password is O(cache_warm_password).
          - B(On change:) live.
        type: dict
        default: {}
        options:
          host: {description: Database host., type: str}
          port: {description: Database port., type: int}
          name: {description: Database name., type: str}
          user: {description: Database user., type: str}
          sslmode: {description: The libpq C(sslmode)., type: str}
          sslrootcert: {description: "Path of the CA certificate on the controller, for V(verify-ca) and V(verify-full).", type: str}
      cache_warm_password:
        description:
          - Password of the user in O(cache_warm_database). Store it in Ansible Vault.
          - B(On change:) live. It does not change the password in the database.
        type: str
        default: ''
      cache_warm_rate:
        description:
          - Maximum number of keys that a warming job writes per second. Each scheduled family has its own job. 0 is unlimited.
          - B(On change:) live.
        type: int
        default: 20000
      cache_warm_maxmemory_ratio:
        description:
          - Fraction of C(maxmemory) at which warming stops. Ignored if C(maxmemory) is 0.
          - B(On change:) live.
        type: float
        default: 0.9
      cache_warm_timeout:
        description:
          - Timeout for a warming run, in seconds.
          - B(On change:) live.
        type: int
        default: 3600
      cache_warm_query_timeout:
        description:
          - PostgreSQL statement timeout for warming queries, in seconds.
          - B(On change:) live.
        type: int
        default: 300
      cache_metrics_interval:
        description:
          - Interval between the end of one metrics scan and the start of the next, as a systemd time span. The timer runs on every
            instance, but only one instance per shard is scanned.
          - Metrics are exported only if monitoring is enabled.
          - B(On change:) live. A scan starts within 30 seconds. For an interval of hours, raise the alert threshold
            C(cache_scan_age_seconds) too.
        type: str
        default: 15min
      cache_metrics_rate:
        description:
          - Maximum number of keys per second for the metrics scan. A primary is scanned at a quarter of this rate.
          - B(On change:) live.
        type: int
        default: 5000
  warm:
    short_description: Warm the key families of a cache
    description:
      - Loads the families that have a C(warm) setting into the primary. Used by C(cistern.core.cache_warm).
    options:
      cistern_target:
        description:
          - The deployment to warm. Required if several deployments have families with C(warm).
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_warm_families:
        description:
          - Comma-separated names of the families to warm. Empty selects all.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_warm_stop:
        description:
          - Whether to stop a warming job that an earlier run started.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
  invalidate:
    short_description: Delete stale keys from a cache
    description:
      - Deletes the keys that an event invalidates, the keys of a family, or all keys, on the primary. Used by C(cistern.core.cache_invalidate).
      - Pass each argument of an event as a separate variable, such as C(user1).
    options:
      cistern_target:
        description:
          - The deployment to invalidate. Required if several deployments have key families.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_event:
        description:
          - The name of an event in O(cistern.core.cache#role:main:cache_events).
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_family:
        description:
          - A key family whose keys are deleted from all databases.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_flush:
        description:
          - Whether to delete all keys in database 0. Requires the name of the deployment in C(cistern_confirm).
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
  report:
    short_description: Report on the keys and servers of a cache
    description: Scans one instance per shard with C(SCAN), preferably a replica. Used by C(cistern.core.cache_report).
    options:
      cistern_target:
        description:
          - The deployment to report on. Defaults to the only one, or the only one with key families.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      cache_report_rate:
        description:
          - Maximum number of keys scanned per second. A primary is scanned at a quarter of this rate.
          - B(Operation argument:) applies to one run.
        type: int
        default: 20000
      cache_report_sample_seconds:
        description:
          - Minimum number of seconds over which lookups and evictions are sampled.
          - B(Operation argument:) applies to one run.
        type: int
        default: 5
      cache_report_dir:
        description:
          - Output directory on the controller. If empty, C(reports/<name of the inventory directory>) in the working directory.
          - B(Operation argument:) applies to one run.
        type: path
        default: ''
