---
galaxy_info:
  role_name: etcd
  author: Cistern
  description: The etcd cluster that Patroni uses for a Citus cluster with high availability
  license: Apache-2.0
  min_ansible_version: '2.16'
  platforms:
    - {name: Ubuntu, versions: [noble, resolute]}
    - {name: Debian, versions: [bookworm, trixie]}
dependencies: []
