# Redis 6.0 does not report all of these fields.
instance: {maxclients: null, clients_memory: null, fork_usec: null, fragmentation: null, used_memory: 70000000, maxmemory: 100000000}
advice: []
