---
fixed:
  - >-
    With Patroni 4.1.1 to 4.1.5, five idle connections to the REST API made the proxies drop a healthy coordinator, and one kept Patroni from
    stopping PostgreSQL. The fix takes effect when Patroni restarts. After the upgrade, run `cistern.core.citus_restart`.
  - >-
    New clients of PgBouncer get a changed time zone, and with PgBouncer 1.26 a changed `search_path` or `default_transaction_read_only`. They kept
    the previous value until PgBouncer restarted.
changed:
  - The first run after the upgrade restarts PgBouncer, which closes its client connections.
  - PgBouncer's `server_login_retry` defaults to 1 second.
security:
  - >-
    PgBouncer before 1.26.2 accepted the password `md5` for a role without a password, such as the previous role of a rotation
    (CVE-2026-145678). Cistern's login query now prevents that.
  - Cistern's PgBouncer settings no longer let a client hang PgBouncer 1.20 to 1.26.0 before its login (CVE-2026-107349).
