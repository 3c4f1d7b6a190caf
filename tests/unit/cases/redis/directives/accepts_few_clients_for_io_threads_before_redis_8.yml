versions: ['6.0', '7.4', valkey 8.0.1, null]
config: {io-threads: 82, maxclients: 1}
errors: []
