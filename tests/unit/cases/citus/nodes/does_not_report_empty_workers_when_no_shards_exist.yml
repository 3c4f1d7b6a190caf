have: {shards: {w1: {count: 0, bytes: 0}, w2: {count: 0, bytes: 0}, w3: {count: 0, bytes: 0}}}
steps: []
