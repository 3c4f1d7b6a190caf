# The local containers that `make up-all` starts: a cache (a primary, two replicas and three Sentinels), a second Redis instance, a Citus cluster (a
# coordinator and two workers), a monitoring host and an application host. The links in group_vars share the settings of inventories/lab.
all:
  vars:
    cistern_monitoring: true
    lab_network: lab-all
    lab_subnet: 10.213.8.0/24
  children:
    redis:
      children:
        cache:
          hosts:
            redis1:
              ansible_host: 10.213.8.11
            redis2:
              ansible_host: 10.213.8.12
            redis3:
              ansible_host: 10.213.8.13
        sessions:
          hosts:
            # Same address as redis1: a second instance on that machine.
            sessions1:
              ansible_host: 10.213.8.11
              redis_instance: sessions
              redis_port: 6380
    citus:
      children:
        citus_coordinator:
          hosts:
            citus1:
              ansible_host: 10.213.8.21
        citus_worker:
          hosts:
            citus2:
              ansible_host: 10.213.8.22
            citus3:
              ansible_host: 10.213.8.23
    # Monitors all other hosts.
    monitoring:
      hosts:
        watch1:
          ansible_host: 10.213.8.31
    # Runs the example application, which uses Redis and Citus.
    app:
      hosts:
        app1:
          ansible_host: 10.213.8.41
    # Serves the Citus packages to the other hosts. A real environment uses repos.citusdata.com.
    archive:
      hosts:
        citus1:
