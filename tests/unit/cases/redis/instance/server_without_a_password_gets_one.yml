# a requirepass that changes closes it
have: {open: [127.0.0.1], running: {requirepass: ''}}
steps:
  - [REDIS_SET_CONFIG, [requirepass, (hidden), (hidden)]]
