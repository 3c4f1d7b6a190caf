state: {wanted: {dbfilename: other.rdb}, keys: 5, databases: [0]}
refused: [REDIS_DATA_PATH_CHANGED, [dbfilename, other.rdb, dump.rdb]]
