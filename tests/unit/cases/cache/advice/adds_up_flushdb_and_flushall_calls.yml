instance: {by_command: {flushdb: {calls: 2, usec: 10}, flushall: {calls: 1, usec: 10}}}
advice: [flushes]
evidence: [[3]]
