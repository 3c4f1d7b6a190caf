want: {deployment: {me: f2}}
have: {nodes: {f1: {reachable: false, error: it is gone}}}
idle: null
