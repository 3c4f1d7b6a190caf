hosts: {watch1: {values: {monitoring_address: 127.0.0.1}}}
errors:
  - [MONITORING_ADDRESS_LOOPBACK, monitoring_address, 127.0.0.1, watch1]
