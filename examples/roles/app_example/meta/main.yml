---
galaxy_info:
  role_name: app_example
  author: Cistern
  description: Deploy an example chat application that uses Redis and Citus
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [noble]}
    - {name: Debian, versions: [bookworm, trixie]}
dependencies: []
