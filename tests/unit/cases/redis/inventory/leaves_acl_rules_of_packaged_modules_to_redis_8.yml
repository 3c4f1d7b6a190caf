common:
  redis_users: [{name: app, password: the password of app, rules: ~* +json.get +@search}]
hosts:
  a: {facts: {packages: {redis-server: {version: '6:8.0.2-1rl1~bookworm1', hold: false}}}}
