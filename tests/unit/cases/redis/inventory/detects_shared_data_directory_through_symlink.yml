hosts:
  a: {machine: m, facts: {paths: {/srv/a: /mnt/data}}, says: {redis_data_dir: /srv/a}}
  b: {machine: m, facts: {paths: {/srv/b: /mnt/data}}, says: {redis_instance: b, redis_port: 6380, redis_data_dir: /srv/b}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_data_dir, [/mnt/data, a, m]]
