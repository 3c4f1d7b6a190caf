state: {wanted: {databases: '9'}, keys: 1, databases: [0, 9]}
refused: [REDIS_DATABASE_HAS_KEYS, [9, 10]]
