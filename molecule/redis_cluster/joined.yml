# Extends inventory.yml: the fourth machine joins the cluster, which adds a shard.
all:
  children:
    redis:
      children:
        feed:
          hosts:
            feed7:
            feed8:
