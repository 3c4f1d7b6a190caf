instance: {slow_log: {entries: 1, newest: [{at: 990, usec: 52000, command: 'hgetall a'}]}, at: 1000}
advice: [slow]
evidence: [[hgetall a, 52.0 ms]]
