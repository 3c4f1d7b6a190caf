---
galaxy_info:
  role_name: doctor
  author: Cistern
  description: Run health checks on Redis, Sentinel, Citus, etcd and application hosts
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
