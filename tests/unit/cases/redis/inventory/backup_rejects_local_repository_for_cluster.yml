common:
  redis_mode: cluster
  redis_cluster_replicas: 0
  redis_backup: {repository: /srv/backup, password: geheim-geheim-geheim}
hosts:
  a: {machine: 192.0.2.1}
  b: {machine: 192.0.2.2}
  c: {machine: 192.0.2.3}
errors:
  - [BACKUP_REPOSITORY_NOT_SHARED, cache, /srv/backup]
warnings:
  - [CLUSTER_BUS_UNPROTECTED, cache]
  - [CLUSTER_NO_REPLICAS, cache]
