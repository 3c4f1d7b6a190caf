instance: {rejected: 9, interval: {rejected: 3}}
advice: [connections]
severity: high
evidence: [[9, 3]]
