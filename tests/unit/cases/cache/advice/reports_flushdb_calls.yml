instance: {by_command: {flushdb: {calls: 1, usec: 10}}}
advice: [flushes]
