instance: {used_memory: 89, maxmemory: 100}
advice: []
