want: {nodes: {w3: {state: absent}}}
have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: null}}
steps: []
