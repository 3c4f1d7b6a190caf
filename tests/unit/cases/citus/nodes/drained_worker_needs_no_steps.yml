want: {nodes: {w3: {shards: false}}}
have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
steps: []
