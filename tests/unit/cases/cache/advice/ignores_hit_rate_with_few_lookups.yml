instance: {interval: {hits: 0, misses: 900, hit_rate: 0.0}}
advice: []
