instance: {by_command: {keys: {calls: 4, usec: 2000000}}}
advice: [keys_command]
evidence: [[4, 500.0 ms]]
