state: {wanted: {dir: /srv/redis}, keys: 5, databases: [0]}
refused: [REDIS_DATA_PATH_CHANGED, [redis_data_dir, /srv/redis, /var/lib/redis]]
