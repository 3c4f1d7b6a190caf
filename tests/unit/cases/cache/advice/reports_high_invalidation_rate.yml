instance: {by_command: {set: {calls: 3000, usec: 1}, setex: {calls: 1000, usec: 1}, del: {calls: 1500, usec: 1}, unlink: {calls: 900, usec: 1}}}
advice: [invalidation]
evidence: [['2,400', '4,000']]
