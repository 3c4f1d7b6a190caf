hosts: {redis1: {values: {monitoring_address: 10.0.0.9}}}
errors:
  - [MONITORING_ADDRESS_MISMATCH, monitoring_address, 10.0.0.9, 10.0.0.1, redis1, sessions1]
