hosts:
  a: {says: {redis_ca_dir: pki/cache}}
  b: {says: {redis_ca_dir: ~/pki}}
  c: {says: {redis_ca_dir: ''}}
  d: {says: {redis_ca_dir: /srv/pki}}
errors:
  - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', pki/cache, '[a]']
  - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', "'~/pki'", '[b]']
  - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', "''", '[c]']
