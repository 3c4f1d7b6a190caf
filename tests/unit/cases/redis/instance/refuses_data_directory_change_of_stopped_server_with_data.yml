state: {wanted: {dir: /srv/redis}, has_data_files: true, data: {has_data: true, keys: 5}, running: null, running_version: null}
refused: [REDIS_DATA_PATH_CHANGED, [redis_data_dir, /srv/redis, /var/lib/redis]]
