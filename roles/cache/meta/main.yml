---
galaxy_info:
  role_name: cache
  author: Cistern
  description: Key families, TTLs, invalidation and warming for a Redis cache
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
