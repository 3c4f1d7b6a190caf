all: {monitoring_receivers: [{name: ''}, {name: a}], monitoring_route: {group_wait: 10s}}
errors:
  - [MONITORING_RECEIVER_UNNAMED, monitoring_receivers, 1]
