instance: {role: replica, by_command: {set: {calls: 100, usec: 1}, del: {calls: 1500, usec: 1}}}
advice: []
