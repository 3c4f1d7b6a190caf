# A second inventory source that adds a replica to the deployment.
all:
  children:
    redis:
      children:
        feed:
          hosts:
            feed3: {redis_instance: feed3, redis_port: 6383}
