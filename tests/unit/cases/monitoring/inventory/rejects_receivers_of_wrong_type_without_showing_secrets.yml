all: {monitoring_receivers: {name: ops, email_configs: [{auth_password: of-the-mail-server}]}, monitoring_route: [of-the-mail-server]}
errors:
  - [VAR_WRONG_TYPE, monitoring_receivers]
  - [VAR_WRONG_TYPE, monitoring_route]
hidden: [of-the-mail-server]
