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
extra_css: [site.css]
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
      - getting-started/install.md
      - getting-started/quickstart.md
      - getting-started/quickstart-sentinel.md
      - getting-started/production-checklist.md
      - getting-started/upgrade.md
  - How-to guides:
      - playbooks.md
      - Redis:
          - redis/configure.md
          - redis/replication.md
          - redis/cluster.md
          - redis/tls.md
          - redis/proxy.md
          - redis/modules.md
          - redis/switchover.md
          - redis/follow.md
          - redis/two-sites.md
          - redis/restart.md
          - redis/upgrade.md
          - redis/valkey.md
          - redis/rotate.md
          - redis/remove.md
      - Citus:
          - citus/plan.md
          - citus/setup.md
          - citus/ha.md
          - citus/ha-operations.md
          - citus/proxy.md
          - citus/workers.md
          - citus/upgrade.md
          - citus/major-upgrade.md
          - citus/users.md
          - citus/load-dump.md
          - citus/move-in.md
          - citus/stream-changes.md
          - citus/rotate.md
          - citus/pgbouncer.md
          - citus/etcd.md
      - Recovery:
          - recovery/redis-backup.md
          - recovery/redis-restore.md
          - recovery/redis-data-files.md
          - recovery/redis-incomplete.md
          - recovery/citus-backup.md
          - recovery/citus-restore.md
          - recovery/citus-copy.md
          - recovery/citus-table.md
          - recovery/citus-recovery.md
          - recovery/replace-machine.md
          - recovery/disaster-recovery.md
      - Applications:
          - applications/app-env.md
          - applications/migrations.md
          - applications/multi-tenant.md
          - applications/compatibility.md
          - applications/cache.md
          - applications/cache-warm.md
          - applications/cache-report.md
          - applications/recipes.md
          - applications/example.md
      - Infrastructure:
          - infrastructure/monitoring.md
          - infrastructure/existing-prometheus.md
          - infrastructure/firewall.md
          - infrastructure/certificate-authority.md
          - infrastructure/patch.md
          - infrastructure/reboot.md
          - infrastructure/planned-outage.md
          - infrastructure/os-upgrade.md
      - Integration:
          - integration/own-project.md
          - integration/environments.md
          - integration/testinfra.md
          - integration/molecule.md
          - integration/awx-ci.md
          - integration/mirrors.md
          - integration/image.md
          - integration/adopt.md
          - integration/migrating.md
      - Diagnosis:
          - diagnosis/status.md
          - diagnosis/doctor.md
          - diagnosis/insight.md
          - diagnosis/troubleshooting.md
  - Concepts:
      - concepts/architecture.md
      - concepts/changes.md
      - concepts/installed.md
      - concepts/data-safety.md
      - concepts/start-guard.md
      - concepts/locking.md
      - concepts/timeouts.md
      - concepts/security.md
      - concepts/reliability.md
      - concepts/performance.md
      - concepts/support.md
      - concepts/ubuntu.md
      - concepts/versions.md
      - concepts/limitations.md
  - Reference:
      - Variables:
          - reference/redis.md
          - reference/redis-proxy.md
          - reference/citus-proxy.md
          - reference/citus.md
          - reference/cache.md
          - reference/app-env.md
          - reference/monitoring.md
          - reference/etcd.md
          - reference/firewall.md
          - reference/status.md
          - reference/doctor.md
          - reference/insight.md
          - reference/verify.md
          - reference/health.md
          - reference/patch.md
          - reference/reboot.md
      - reference/redis-directives.md
      - reference/modules.md
      - Filters: reference/filters.md
      - concepts/codes.md
      - concepts/state.md
      - changes.md
  - Alerts:
      - alerts.md
      - Runbooks: [alerts/*]
  - Development:
      - Contributing: contributing.md
      - development/how-to-add.md
      - development/testing.md
      - development/lab.md
      - development/decisions.md
