have: {wanted: {dir: /srv/redis}, stored: true, data: {has_data: true, keys: 5}, running: null, running_version: null}
refused: [REDIS_DATA_PATH_CHANGED, [redis_data_dir, /srv/redis, /var/lib/redis]]
