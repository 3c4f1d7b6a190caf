---
added:
  - The ``redis`` role works in any play, without a group named ``redis``. ``cistern_groups`` maps Cistern's group names to your own.
  - Provisioning ends with a summary of each deployment, with its members, version, health and a command to connect.
changed:
  - "``redis_deployment`` is optional and defaults to ``redis``."
  - The ``redis`` role also sets up Sentinel, backups and the firewall, and checks health. ``redis.yml`` therefore installs the backup jobs too.
  - Steps and pending restarts are visible with Ansible's default callback. ``cistern.core.steps`` is optional.
  - "``site.yml`` provisions all hosts in one play, and no longer prints empty plays."
  - A playbook fails if the inventory has none of its groups (``INVENTORY_GROUP_MISSING``).
  - >-
    The strategies ``free`` and ``host_pinned`` (``PLAY_STRATEGY_UNSUPPORTED``), and a ``serial`` value that splits a replicated Redis
    deployment (``PLAY_SERIAL_UNSUPPORTED``), are refused before any change.
  - "``site.yml`` ignores ``redis_backup_now``. Use ``redis_backup.yml``."
removed:
  - "The playbook ``health.yml``. The roles and playbooks end with the health check."
  - All remaining filters except ``redis_lines``, ``alternative_name`` and ``default_ca_dir``.
fixed:
  - The ``citus`` role works without pipelining in ``ansible.cfg`` on hosts that lack the ``acl`` package.
  - "``redis_remove.yml`` no longer fails on an undefined variable when it stops a Sentinel."
  - Play variables, role variables and role parameters follow Ansible's precedence and are validated, also with ``--limit``.
  - The roles work on the implicit localhost, and the playbooks gather facts if variables use them.
  - "``--list-tags`` lists the documented tags, and ``--start-at-task`` fails with an explanation (``ROLE_TASKS_SKIPPED``)."
  - ansible-core older than 2.19 fails with ``ANSIBLE_VERSION_UNSUPPORTED`` instead of crashing.
