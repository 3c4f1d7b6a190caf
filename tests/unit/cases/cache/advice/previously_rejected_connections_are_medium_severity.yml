instance: {rejected: 9}
advice: [connections]
severity: medium
evidence: [[9, 0]]
