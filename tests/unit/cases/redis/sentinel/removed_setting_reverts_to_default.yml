state: {monitors: {cache: {master-reboot-down-after-period: '5000'}}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, master-reboot-down-after-period, 5000, 0]]
