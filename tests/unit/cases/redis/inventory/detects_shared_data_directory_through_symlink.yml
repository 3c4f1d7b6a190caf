hosts:
  a: {machine: m, observed: {resolved_paths: {/srv/a: /mnt/data}}, says: {redis_data_dir: /srv/a}}
  b: {machine: m, observed: {resolved_paths: {/srv/b: /mnt/data}}, says: {redis_instance: b, redis_port: 6380, redis_data_dir: /srv/b}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_data_dir, [/mnt/data, a, m]]
