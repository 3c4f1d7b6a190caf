orders:
  vars:
    redis_bind: [127.0.0.1, NET.11]
  hosts:
    node1: {ansible_host: NET.11}
