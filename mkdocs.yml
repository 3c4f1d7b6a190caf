# docs/ as a site: `make site` writes it into site/. The pages are read as files as well, so docs/ is the only source.
site_name: Cistern
site_description: Redis and Citus on Ubuntu and Debian, provisioned, proven and kept right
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
  # Nothing is fetched from elsewhere when a page is shown.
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
      - All pages: README.md
      - Overview: overview.md
      - own-project.md
      - The lab: lab.md
      - testing.md
      - changes.md
  - Redis:
      - redis.md
      - redis-deployments.md
      - redis-cluster.md
      - redis-tls.md
      - certificate-authority.md
      - redis-backup.md
      - reliability.md
      - performance.md
  - Citus:
      - citus.md
      - citus-backup.md
  - Cache:
      - cache.md
      - cache-report.md
  - Application:
      - application.md
      - app-env.md
  - Security:
      - security.md
      - firewall.md
  - Monitoring and alerts:
      - monitoring.md
      - alerts.md
      - Each alert: [alerts/*]
  - When something is wrong:
      - data-safety.md
      - doctor.md
      - locking.md
      - troubleshooting.md
  - Day-2 verbs:
      - redis-failover.md
      - redis-restart.md
      - redis-start-guard.md
      - redis-rotate.md
      - redis-audit.md
      - redis-remove.md
      - redis-restore.md
      - citus-restore.md
      - citus-recovery.md
      - citus-rotate.md
      - citus-rebalance.md
      - citus-upgrade.md
      - citus-remove.md
      - cache-warm.md
      - cache-invalidate.md
  - Reference:
      - reference/redis.md
      - reference/redis-directives.md
      - reference/citus.md
      - reference/cache.md
      - reference/app-env.md
      - reference/app-example.md
      - reference/monitoring.md
      - reference/firewall.md
      - reference/doctor.md
      - reference/health.md
      - reference/codes.md
      - reference/modules.md
      - Filters: reference/filters.md
  - Decisions: decisions.md
  - Contributing:
      - Contributing: contributing.md
      - how-to-add.md
