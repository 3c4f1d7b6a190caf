all: {monitoring_receivers: [{webhook_configs: [{url: 'http://secret'}]}, {name: a}, {name: a}], monitoring_route: {receiver: b}}
errors:
  - [MONITORING_RECEIVER_UNNAMED, monitoring_receivers, 1]
  - [MONITORING_RECEIVER_DUPLICATE, monitoring_receivers, a]
  - [MONITORING_RECEIVER_UNKNOWN, monitoring_route, b]
hidden: [secret]
