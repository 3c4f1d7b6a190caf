instance: {clients: 9000}
advice: [connections]
evidence: [['9,000', '10,000']]
