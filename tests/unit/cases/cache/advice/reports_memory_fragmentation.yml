instance: {used_memory: 100000000, rss: 180000000, fragmentation: 1.8, maxmemory: 1000000000}
advice: [fragmentation]
