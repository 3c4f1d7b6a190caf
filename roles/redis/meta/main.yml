---
galaxy_info:
  role_name: redis
  author: Cistern
  description: Install and configure Redis on Ubuntu or Debian
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
