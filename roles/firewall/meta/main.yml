---
galaxy_info:
  role_name: firewall
  author: Cistern
  description: Restrict the Redis and Citus ports to their peers
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
