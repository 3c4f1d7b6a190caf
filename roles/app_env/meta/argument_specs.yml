---
# `make docs` generates docs/reference/app-env.md from this file.
argument_specs:
  main:
    short_description: Write the application's .env file
    description:
      - Writes the Redis and Citus addresses, the passwords and the application's settings to an .env file on each host in the group C(app).
        The other lines of an existing file are kept.
      - C(cistern.core.app_env) applies this role. Provision Redis and Citus first.
    options:
      app_env:
        description:
          - Additional keys and values for the file. A key that Cistern generates for this host, such as C(REDIS_URL), cannot be set.
          - With the value null, Cistern omits a key, even a generated one, and keeps your own line for it.
          - B(On change:) live. A deleted key is removed from the file, unless the file had it before Cistern set it.
        type: dict
        default: {}
      app_env_deployment:
        description:
          - The Redis deployment that the application uses. Required if the inventory has more than one.
          - B(On change:) live. No data is copied. Each run reports a former policy file or client key until you delete it.
        type: str
        default: ''
      app_env_primary:
        description:
          - The inventory host that C(REDIS_URL) points to. The default is the deployment's initial primary, or its only server.
            Not allowed with Sentinel or Redis Cluster, where clients discover the primary.
          - B(On change:) live. After a deletion, C(REDIS_URL) points to the initial primary, even if that is now a replica.
        type: str
        default: ''
      app_env_redis_user:
        description:
          - The ACL user in the deployment's C(redis_users) that the application logs in as. It is required if the deployment has any.
            V(default), or an empty value without such users, selects the administrator and C(redis_password).
          - B(On change:) live. The servers must already accept the user.
        type: str
        default: ''
      app_env_redis_database:
        description:
          - The database number in C(REDIS_URL). It must be below the servers' C(databases), and 0 with Redis Cluster. If empty, the
            number is 0, and replacing a C(REDIS_URL) of yours that has another number needs the host's name in C(cistern_confirm).
          - Cache warming and C(cache_flush) always use database 0.
          - B(On change:) live. No keys are moved. After a deletion, C(REDIS_URL) selects database 0.
        type: raw
        default: ''
      app_env_path:
        description:
          - Absolute path of the file. Its directory is created if necessary.
          - B(On change:) live. The former file stays, because the application may still read it. Each run reports it until you delete it.
        type: str
        default: /srv/app/.env
      app_env_owner:
        description:
          - Owner of the file. The user must exist on the host. If empty, an existing file keeps its owner, and a new file belongs to root.
          - B(On change:) live. After a deletion, the file keeps its owner.
        type: str
        default: ''
      app_env_group:
        description:
          - Group of the file. The group must exist on the host. If empty, an existing file keeps its group, and a new file has the group root.
          - B(On change:) live. After a deletion, the file keeps its group.
        type: str
        default: ''
      app_env_restart:
        description:
          - A systemd unit to restart, such as V(chat.service), or a command to run when the file changes. The command runs as root, without
            a shell. If empty, the application is not restarted. The next run repeats a failed or interrupted restart.
          - B(On change:) live. It applies from the next change of the file.
        type: str
        default: ''
      app_env_database_urls:
        description:
          - The keys that get the URL of the Citus database, each with its format. V(libpq) is for psql, psycopg, Django and node-pg, V(asyncpg) for
            asyncpg itself, and V(sqlalchemy_asyncpg) for SQLAlchemy's C(create_async_engine).
          - B(On change:) live. A deleted key is removed from the file.
        type: dict
        default: {DATABASE_URL: libpq}
      app_env_database_user:
        description:
          - The login in the database URLs. V(cistern-data) reads and writes all tables, and defines nothing. The value of C(citus_user) selects
            the database's owner, for software that defines tables while it runs. The name of an entry in C(citus_users) selects that user.
          - If empty, the login is V(cistern-data), and a run refuses to replace a URL that has another user.
          - B(On change:) live. After a deletion, a run fails if the file has another user than V(cistern-data).
        type: str
        default: ''
      app_env_migration_owner:
        description:
          - The user that runs migrations on this host. Only that user can read the file with the owner's database URLs, whose path is
            C(/etc/cistern-migrate) followed by O(app_env_path). It must not be the application's user. If empty, the host gets no such file.
          - B(On change:) live. If it becomes empty, each run reports the former file until you delete it.
        type: str
        default: root
      app_env_database_sslmode:
        description:
          - The C(sslmode) in the database URLs. With C(require), the server's certificate is not verified and no CA certificate is installed.
          - B(On change:) live. With V(require), an installed CA certificate stays.
        type: str
        choices: [require, verify-ca, verify-full]
        default: verify-full
      app_env_doctor_libraries:
        description:
          - Whether to install C(python3-dotenv), C(python3-redis) and, with Citus, C(python3-psycopg2). The doctor needs them to check the .env file and its
            connections, and warns if they are missing. They are installed only if Ansible uses the system Python of Debian or Ubuntu.
          - B(On change:) live. Installed packages stay.
        type: bool
        default: true
