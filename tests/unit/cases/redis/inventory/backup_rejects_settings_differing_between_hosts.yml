common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_backup: {repository: 'gs:cistern:/', password: geheim-geheim-geheim}}}
  b: {machine: 10.0.0.2, says: {redis_backup: {repository: 'gs:cistern:/', password: geheim-geheim-geheim-2}}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_backup, group_vars]
