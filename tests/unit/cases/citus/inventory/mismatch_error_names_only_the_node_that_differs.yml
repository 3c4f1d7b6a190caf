hosts:
  c:
  w1:
  w2: {says: {citus_user: other, citus_ca_dir: /srv/ca}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_user, group_vars/citus, '[w2]']
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_ca_dir, group_vars/citus, '[w2]']
