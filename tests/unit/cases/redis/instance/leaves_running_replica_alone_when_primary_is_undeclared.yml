# The deployment check reports the undeclared primary.
deployment:
  is: {mode: sentinel}
  view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}}
steps: []
