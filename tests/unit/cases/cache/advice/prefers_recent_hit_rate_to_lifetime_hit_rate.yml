instance: {interval: {hits: 900, misses: 200, hit_rate: 0.8182}, hits: 1, misses: 100000, hit_rate: 0.0}
advice: []
