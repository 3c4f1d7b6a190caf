---
security:
  - >-
    Fixed privilege escalations from the service users and the application's user to root. Cistern refuses symbolic links that do not belong
    to root (``FILE_LINK_UNTRUSTED``), accesses paths from writable files with the service user's permissions, and runs ``pg_createcluster``
    and ``pg_dropcluster`` as ``postgres``. It no longer hands a system directory or a shared directory over to ``redis``.
  - >-
    Fixed a privilege escalation in PostgreSQL. An application that owned its database could shadow built-in functions or operators and
    become superuser during the next run. Cistern and the PostgreSQL exporter now use a restricted ``search_path``.
  - >-
    Backups, cache jobs and the doctor's Citus check trust only the deployment's CAs. They used to accept a certificate from any CA in the
    system trust store, which could expose their passwords to an impersonated server.
  - >-
    The firewall no longer opens the ports briefly during an upgrade of Cistern. Its rules are loaded before the servers start at boot, also
    on hosts without a network manager.
  - >-
    Every run checks that Redis and Sentinel reject clients without a password, and removes additional passwords of the ``default`` user,
    such as one left by an abandoned rotation. Sentinel before Redis 7.0 no longer keeps passwords in its log.
  - The passwords of the example inventories are refused (``VAR_PASSWORD_PUBLISHED``).
  - >-
    CA keys can be stored in Ansible Vault, and are not written to temporary files on the controller during signing. A new CA directory has
    a ``.gitignore`` that excludes private keys.
  - >-
    ``unattended-upgrades`` and ``needrestart`` do not restart Redis unless ``redis_unattended_upgrades`` is true, and ``needrestart`` does not
    restart Citus unless ``citus_package_hold`` is false. You must apply security updates yourself; the doctor reports pending ones.
  - The Redis and Sentinel units have a stricter systemd sandbox than the packaged ones. It takes effect at the next restart.
  - >-
    A Redis client could run commands on the controller through an adopted inventory. Adoption now verifies the files that it writes, reads
    configuration files as ``redis``, and refuses paths that this user does not own.
  - >-
    Suggested commands and ACL rules quote the values that servers return, and control characters are escaped in the output. A host can no
    longer replace Cistern's variables with facts (``VAR_SET_BY_HOST``).
  - >-
    ``cistern_confirm``, ``cistern_target`` and the options that delete or replace data are rejected in the inventory, ``group_vars`` and
    ``host_vars`` (``VAR_IN_INVENTORY``). Pass them with ``-e``.
  - >-
    Temporary Redis and PostgreSQL servers run in a systemd sandbox, and load only the modules of the inventory and of the package. A line in
    ``redis.conf`` or a command in an append-only file could make them load any library outside the service's sandbox, even in check mode.
  - >-
    Modules no longer log their arguments on the hosts or return them with ``-vvv``. With Ansible's default configuration, the journal used to
    contain passwords and the content of ``.env``. If you ran Cistern without ``no_target_syslog``, rotate these secrets.
  - >-
    URLs whose credentials would reach a log or a world-readable file are refused (``APT_URL_HAS_CREDENTIALS``,
    ``BACKUP_REPOSITORY_LOGIN_INVALID``), and validation errors no longer quote lists, mappings or invalid templates.
  - >-
    PostgreSQL and Patroni run in a systemd sandbox from their next restart, and ``pg_ctlcluster`` no longer starts as root. Declare the
    directories of tablespaces, ``COPY TO`` and your own ``archive_command`` in ``citus_writable_paths``.
  - >-
    The keys of packages.redis.io and apt.postgresql.org are pinned, and the next run replaces the key that Redis has revoked. Other keys need
    HTTPS, a file on the controller, or ``fingerprints`` (``APT_KEY_INSECURE``).
  - The owner of the Citus database can no longer have backup jobs, restores or user management run its functions as the superuser.
  - Runs and the doctor warn about exporters that neither systemd's IP filter nor the firewall protects (``MONITORING_EXPORTER_EXPOSED``).
  - >-
    The Sentinel password in an application's ``.env`` allows only discovery on Redis 6.2 and later. It used to allow every command, with which a
    client could obtain ``redis_password``. Cistern and the Sentinels log in as ``cistern-admin`` (``redis_sentinel_admin_password``), and so must
    scripts that change a Sentinel. The next run converts existing Sentinels without a restart. ``redis_sentinel_anonymous_discovery`` allows
    discovery without a password, so that such Sentinels can be adopted. The modules' option ``sentinel_password`` is now the list
    ``sentinel_passwords``, except in ``redis_inspect``.
  - >-
    Runs warn if ``.env`` gets an administrative Redis login (``APP_REDIS_ADMIN_LOGIN``), and if an ACL user can redirect the Sentinels
    (``ACL_USER_CAN_REDIRECT_SENTINELS``). The example inventories give the application its own user.
