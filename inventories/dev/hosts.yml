---
# The development environment. Each inventory host in the group redis is one Redis instance.
all:
  children:
    redis:
      children:
        cache:
          hosts:
            cache1.dev.example.com:
    citus:
      children:
        citus_coordinator:
          hosts:
            db1.dev.example.com:
        citus_worker:
          hosts:
            db2.dev.example.com:
    # The hosts that receive the application's .env file
    app:
