---
galaxy_info:
  role_name: citus
  author: Cistern
  description: One node of a Citus cluster on an Ubuntu or Debian host
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
