instance: {clients: 7000, interval: {connections: 99, commands: 100}}
advice: []
