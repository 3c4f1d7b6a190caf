instance: {used_memory: 100000000, rss: 100000000, maxmemory: 1000000000, clients_memory: 30000000}
advice: [connections]
