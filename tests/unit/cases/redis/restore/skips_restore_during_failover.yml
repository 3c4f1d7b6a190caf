# No host acts, and the playbook reports this.
have: {primary: null, settled: false, why: a failover of cache is in progress}
steps: []
