---
fixed:
  - >-
    With Ubuntu Pro, APT preferred Ubuntu's older Redis, Patroni, pgBackRest, PgBouncer and PostgreSQL libraries to those of the selected repository.
    Installed packages stay as they are.
  - Looking up package versions ran the host's APT update hooks, also in check mode. On Ubuntu, outdated package lists then counted as current for an hour.
