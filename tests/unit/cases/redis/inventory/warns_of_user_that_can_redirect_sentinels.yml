common:
  redis_password: long.enough.for.all
  redis_mode: sentinel
  redis_users:
    - {name: events, rules: '&* +@pubsub', password: another.long.enough}
    - {name: chat, rules: '&chat:* +@pubsub', password: another.long.enough}
    - {name: none, rules: '+@pubsub', password: another.long.enough}
    - {name: operator, rules: '~* &* +@all', password: another.long.enough}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3}
warnings:
  - [ACL_USER_CAN_REDIRECT_SENTINELS, redis_users, events]
