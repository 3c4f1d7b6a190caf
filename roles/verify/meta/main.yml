---
galaxy_info:
  role_name: verify
  author: Cistern
  description: Check with testinfra that the hosts match the inventory
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
