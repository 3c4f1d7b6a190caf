want:
  failed_hosts: [arbiter]
  deployments: [{name: cache, nodes: [], sentinels: [{host: arbiter}], quorum: 2, auth_pass: open, settings: {}}]
have: {ours: false}
steps: []
