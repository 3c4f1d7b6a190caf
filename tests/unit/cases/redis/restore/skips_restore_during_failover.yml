# No host acts, and the playbook reports this.
have: {primary: null, settled: false, reason: {code: SENTINEL_FAILOVER_IN_PROGRESS, problem: a failover of cache is in progress}}
steps: []
