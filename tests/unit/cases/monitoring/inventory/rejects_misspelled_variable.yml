all: {monitoring_reciever: []}
errors:
  - [VAR_UNKNOWN, monitoring_reciever, monitoring_receivers]
