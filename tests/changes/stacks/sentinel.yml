orders:
  vars:
    redis_mode: sentinel
    redis_sentinel_port: 26400
    redis_sentinel_password: throw-away-1-of-the-sentinels
  hosts:
    node1: {ansible_host: NET.11}
    node2: {ansible_host: NET.12}
    node3: {ansible_host: NET.13}
app:
  vars:
    redis_proxy_listeners: [{deployment: orders, port: 6401}]
