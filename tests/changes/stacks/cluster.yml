orders:
  vars:
    redis_mode: cluster
  hosts:
    node1: {ansible_host: NET.11}
    node2: {ansible_host: NET.12}
    node3: {ansible_host: NET.13}
    node4: {ansible_host: NET.11, redis_instance: second, redis_port: 6410}
    node5: {ansible_host: NET.12, redis_instance: second, redis_port: 6410}
    node6: {ansible_host: NET.13, redis_instance: second, redis_port: 6410}
