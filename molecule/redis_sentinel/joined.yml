# Extends inventory.yml: the fourth machine joins the cache deployment.
all:
  children:
    redis:
      children:
        cache:
          hosts:
            redis4:
