---
galaxy_info:
  role_name: monitoring
  author: Cistern
  description: Prometheus, Alertmanager and exporters for Redis and Citus
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
