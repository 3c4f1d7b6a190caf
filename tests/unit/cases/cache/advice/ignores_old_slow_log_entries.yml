instance: {slow_log: {entries: 1, newest: [{at: 990, usec: 52000, command: 'hgetall a'}]}, at: 90000}
advice: []
