# Added to replaced.yml for the run that replaces the cluster nodes of the third machine.
feed:
  hosts:
    feed3a: {ansible_host: 10.213.44.13}
    feed3b: {ansible_host: 10.213.44.13, redis_instance: b, redis_port: 7002}
    feed4a: {redis_cluster_replaces: feed3a}
    feed4b: {redis_cluster_replaces: feed3b}
