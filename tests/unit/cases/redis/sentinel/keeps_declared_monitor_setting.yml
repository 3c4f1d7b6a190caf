spec:
  deployments: [{name: cache, nodes: [], quorum: 2, auth_pass: open, settings: {master-reboot-down-after-period: '5000'}}]
state: {monitors: {cache: {master-reboot-down-after-period: '5000'}}}
steps: []
