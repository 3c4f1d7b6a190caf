instance: {by_command: {set: {calls: 30000, usec: 1}, del: {calls: 1500, usec: 1}}}
advice: []
