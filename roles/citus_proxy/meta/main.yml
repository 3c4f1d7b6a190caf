---
galaxy_info:
  role_name: citus_proxy
  author: Cistern
  description: Provide one address that follows the primary Citus coordinator, with HAProxy
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bookworm, trixie]}
dependencies: []
