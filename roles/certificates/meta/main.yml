---
galaxy_info:
  role_name: certificates
  author: Cistern
  description: Create a CA on the controller and issue certificates for the other roles
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
