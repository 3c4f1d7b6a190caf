---
galaxy_info:
  role_name: app_env
  author: Cistern
  description: Write the application's .env file
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
