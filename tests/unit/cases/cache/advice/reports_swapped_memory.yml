instance: {used_memory: 100000000, rss: 50000000, fragmentation: 0.5, maxmemory: 1000000000}
advice: [swapped]
severity: high
