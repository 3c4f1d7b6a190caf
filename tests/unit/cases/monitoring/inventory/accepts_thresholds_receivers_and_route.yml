all: {monitoring_thresholds: {memory_share: 0.95}, monitoring_receivers: [{name: ops, webhook_configs: []}], monitoring_route: {receiver: ops}}
errors: []
