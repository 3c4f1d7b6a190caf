all: {monitoring_thresholds: {memory_ratio: 0.95}, monitoring_receivers: [{name: ops, webhook_configs: []}], monitoring_route: {receiver: ops}}
errors: []
