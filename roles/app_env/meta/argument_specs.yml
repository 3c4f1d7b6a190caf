---
# The one reference of the role's variables; docs/reference/app-env.md is generated from it (`make docs`).
argument_specs:
  main:
    short_description: The application's .env
    description:
      - Writes, on a host of the group C(app), where its Redis and its database are, the passwords, and the settings of the application.
      - Used by C(playbooks/app_env.yml), after Redis and Citus.
    options:
      app_env:
        description:
          - Keys in the application's own spelling, laid over the baseline; null takes one away. What is computed from the
            deployment is refused.
        type: dict
        default: {}
      app_env_deployment:
        description: Deployment of Redis that the application uses. Empty is the only one of the inventory, and refused where there are several.
        type: str
        default: ''
      app_env_primary:
        description:
          - Inventory host that C(REDIS_URL) names. Empty is the primary of the inventory, or the only server; Sentinels
            and the nodes of a cluster know the primary themselves, and it is refused there.
        type: str
        default: ''
      app_env_redis_user:
        description:
          - One of C(redis_users) of the deployment, as whom the application logs in. Empty is C(default), who may do everything.
        type: str
        default: ''
      app_env_path:
        description: Where the file goes, as an absolute path. Its folder is made where it is missing.
        type: str
        default: /srv/app/.env
      app_env_owner:
        description: Name of the file's user, who exists on the host.
        type: str
        default: root
      app_env_group:
        description: Name of the file's group, which exists on the host.
        type: str
        default: root
      app_env_restart:
        description:
          - How the application is told that its file has changed, a unit such as V(chat.service) or a command. It is run as root, without
            a shell. Empty tells nobody.
        type: str
        default: ''
      app_env_database_sslmode:
        description: How the application verifies the database. With C(require) it does not, and gets no CA.
        type: str
        choices: [require, verify-ca, verify-full]
        default: verify-full
      app_env_doctor_libraries:
        description:
          - Whether to install C(python3-dotenv) and, with Citus, C(python3-psycopg2). The doctor needs them to check the .env file and its
            connections, and warns if they are missing. They are installed only if Ansible uses the system Python of Debian or Ubuntu.
        type: bool
        default: true
