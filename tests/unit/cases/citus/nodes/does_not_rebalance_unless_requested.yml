have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
steps: []
