# Changing requirepass also sets the password of the default user.
state: {open_addresses: [127.0.0.1], running: {requirepass: ''}}
steps:
  - [REDIS_SET_CONFIG, [requirepass, (hidden), (hidden)]]
