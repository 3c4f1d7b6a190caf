instance: {interval: {connections: 400, commands: 1000}}
advice: [connections]
evidence: [[400, '1,000', 10.0 s]]
