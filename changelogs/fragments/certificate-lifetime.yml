---
before_upgrade:
  - >-
    If your clients or your policy limit the lifetime of certificates, set `redis_certificate_days: 397` and `citus_certificate_days: 397`, the former
    defaults. Apple's TLS libraries accept at most 825 days.
after_upgrade:
  - >-
    Existing certificates keep their 397 days. Run `cistern.core.site` and `cistern.core.app_env` once in their last 132 days, or replace them now with
    `redis_rotate_certificates` and `citus_rotate_certificates`.
restarts:
  - A Sentinel whose certificate is in the last third of its lifetime restarts with a new one.
changed_defaults:
  - New certificates last as long as their CA, and a run renews a shorter one when a third of its lifetime is left.
fixed:
  - "`redis_certificate_days` also applies to the certificates of applications and proxies."
  - A routine run finishes an interrupted `redis_rotate_certificates` or `citus_rotate_certificates`.
