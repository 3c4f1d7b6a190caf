---
# The staging environment: a smaller copy of production. Each inventory host in the group redis is one Redis instance.
all:
  vars:
    cistern_monitoring: true
  children:
    redis:
      children:
        cache:
          hosts:
            cache1.staging.example.com: {redis_address: 192.0.2.11}
            cache2.staging.example.com: {redis_address: 192.0.2.12}
            cache3.staging.example.com: {redis_address: 192.0.2.13}
    citus:
      children:
        citus_coordinator:
          hosts:
            db1.staging.example.com: {citus_address: 192.0.2.31}
        citus_worker:
          hosts:
            db2.staging.example.com: {citus_address: 192.0.2.32}
            db3.staging.example.com: {citus_address: 192.0.2.33}
    monitoring:
      hosts:
        watch1.staging.example.com: {monitoring_address: 192.0.2.41}
    app:
      hosts:
        app1.staging.example.com:
