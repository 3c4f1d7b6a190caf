---
fixed:
  - With Ubuntu Pro, APT preferred Ubuntu's older Redis, Patroni, pgBackRest, PgBouncer and PostgreSQL libraries to those of the selected repository. Installed packages stay as they are.
