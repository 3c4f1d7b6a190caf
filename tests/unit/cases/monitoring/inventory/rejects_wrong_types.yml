all: {monitoring_retention: 30, monitoring_bind: [127.0.0.1]}
errors:
  - [VAR_WRONG_TYPE, monitoring_bind]
  - [VAR_WRONG_TYPE, monitoring_retention, 30]
