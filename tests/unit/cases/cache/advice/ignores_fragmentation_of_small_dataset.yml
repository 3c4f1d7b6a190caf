instance: {used_memory: 1000000, rss: 9000000, fragmentation: 9.0, maxmemory: 1000000000}
advice: []
