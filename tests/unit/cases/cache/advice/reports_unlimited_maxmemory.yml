instance: {maxmemory: 0}
advice: [memory_unlimited]
