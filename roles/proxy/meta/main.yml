---
galaxy_info:
  role_name: proxy
  author: Cistern
  description: Install and configure HAProxy for the other roles
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bookworm, trixie]}
dependencies: []
