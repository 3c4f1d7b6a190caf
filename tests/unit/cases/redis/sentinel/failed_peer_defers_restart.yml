spec:
  failed_hosts: [arbiter]
  deployments: [{name: cache, nodes: [], sentinels: [{host: arbiter}], quorum: 2, auth_pass: open, settings: {}}]
state: {is_written_by_cistern: false}
steps: []
