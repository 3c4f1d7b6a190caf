# `make site` builds docs/ into site/. The pages must also be readable as plain files.
site_name: Cistern
site_description: An Ansible collection that installs and operates Redis and Citus on Debian and Ubuntu
docs_dir: docs
site_dir: site
strict: true
hooks: [docs/site_hook.py]
exclude_docs: |
  *.py
  __pycache__/
  generator/
validation:
  nav:
    omitted_files: warn
    not_found: warn
    absolute_links: warn
  links:
    not_found: warn
    absolute_links: warn
    unrecognized_links: warn
    anchors: warn
theme:
  name: material
  # The site must not load external resources.
  font: false
  features:
    - navigation.tabs
    - navigation.top
    - search.suggest
    - search.highlight
    - content.code.copy
  palette:
    - media: '(prefers-color-scheme: light)'
      scheme: default
      toggle: {icon: material/weather-night, name: Dark}
    - media: '(prefers-color-scheme: dark)'
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Light}
plugins:
  - search
markdown_extensions:
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences
nav:
  - Getting started:
      - Contents: README.md
      - Overview: overview.md
      - install.md
      - quickstart.md
      - quickstart-sentinel.md
      - production-checklist.md
  - How-to guides:
      - Set up Redis:
          - redis.md
          - redis-deployments.md
          - redis-cluster.md
          - redis-tls.md
          - redis-proxy.md
      - Operate Redis:
          - redis-failover.md
          - redis-restart.md
          - redis-upgrade.md
          - valkey.md
          - redis-rotate.md
          - redis-remove.md
          - redis-uninstall.md
      - Citus:
          - citus.md
          - citus-ha.md
          - citus-ha-operations.md
          - citus-rebalance.md
          - citus-upgrade.md
          - citus-users.md
          - citus-rotate.md
          - citus-pgbouncer.md
          - citus-remove.md
          - citus-etcd.md
      - Backup and recovery:
          - redis-backup.md
          - redis-restore.md
          - citus-backup.md
          - citus-restore.md
          - citus-recovery.md
          - replace-machine.md
          - disaster-recovery.md
      - Applications:
          - app-env.md
          - cache.md
          - cache-warm.md
          - cache-invalidate.md
          - cache-report.md
          - application.md
      - Infrastructure:
          - monitoring.md
          - firewall.md
          - certificate-authority.md
      - Integration:
          - own-project.md
          - awx-ci.md
          - redis-adopt.md
          - migrating.md
      - Diagnosis:
          - doctor.md
          - troubleshooting.md
  - Concepts:
      - architecture.md
      - redis-modes.md
      - data-safety.md
      - redis-start-guard.md
      - locking.md
      - security.md
      - reliability.md
      - performance.md
      - limitations.md
  - Reference:
      - Variables:
          - reference/redis.md
          - reference/redis-proxy.md
          - reference/citus.md
          - reference/cache.md
          - reference/app-env.md
          - reference/monitoring.md
          - reference/etcd.md
          - reference/firewall.md
          - reference/doctor.md
          - reference/health.md
      - reference/redis-directives.md
      - reference/modules.md
      - Filters: reference/filters.md
      - reference/codes.md
      - alerts.md
      - Runbooks: [alerts/*]
      - setup-guide.md
      - changes.md
  - Development:
      - Contributing: contributing.md
      - how-to-add.md
      - testing.md
      - lab.md
      - decisions.md
