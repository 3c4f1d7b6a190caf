# The hosts that `make up` starts on this machine: a cache with a primary, two replicas and three Sentinels, a second Redis beside
# the first, a Citus of a coordinator and two workers, a machine that watches them, and one with the application.
all:
  vars:
    cistern_monitoring: true
    lab_network: lab
    lab_subnet: 10.213.1.0/24
  children:
    redis:
      children:
        cache:
          hosts:
            redis1:
              ansible_host: 10.213.1.11
            redis2:
              ansible_host: 10.213.1.12
            redis3:
              ansible_host: 10.213.1.13
        sessions:
          hosts:
            # Same address as redis1: a second instance on that machine.
            sessions1:
              ansible_host: 10.213.1.11
              redis_instance: sessions
              redis_port: 6380
    citus:
      children:
        citus_coordinator:
          hosts:
            citus1:
              ansible_host: 10.213.1.21
        citus_worker:
          hosts:
            citus2:
              ansible_host: 10.213.1.22
            citus3:
              ansible_host: 10.213.1.23
    # watches all of them
    monitoring:
      hosts:
        watch1:
          ansible_host: 10.213.1.31
    # the example application, on all of it
    app:
      hosts:
        app1:
          ansible_host: 10.213.1.41
    # serves the packages of Citus to the others; a real environment takes them from repos.citusdata.com
    archive:
      hosts:
        citus1:
