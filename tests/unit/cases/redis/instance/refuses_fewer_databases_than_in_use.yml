state: {wanted: {databases: '4'}, keys: 1, databases: [0, 9]}
refused: [REDIS_DATABASE_HAS_KEYS, [databases, 4, 9]]
