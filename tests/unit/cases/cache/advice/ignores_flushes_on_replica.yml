instance: {role: replica, by_command: {flushdb: {calls: 1, usec: 10}}}
advice: []
