---
galaxy_info:
  role_name: health
  author: Cistern
  description: Report health problems at the end of a run
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [jammy, noble, resolute]}
    - {name: Debian, versions: [bullseye, bookworm, trixie]}
dependencies: []
