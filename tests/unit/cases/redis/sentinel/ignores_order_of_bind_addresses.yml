state: {settings: {bind: [10.0.0.1, 127.0.0.1]}}
steps: []
