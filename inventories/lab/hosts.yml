# The local containers that `make up` starts. Three machines each run Redis, a Sentinel and a Citus node. The fourth runs the example application.
all:
  vars:
    lab_network: lab
    lab_subnet: 10.213.1.0/24
    lab_suite: bookworm
    lab_keeps_bytecode: true
  children:
    redis:
      children:
        cache:
          hosts:
            node1: {ansible_host: 10.213.1.11}
            node2: {ansible_host: 10.213.1.12}
            node3: {ansible_host: 10.213.1.13}
    citus:
      children:
        citus_coordinator:
          hosts:
            node1:
        citus_worker:
          hosts:
            node2:
            node3:
    app:
      vars:
        # The application gets a plain REDIS_URL. A local proxy follows the primary.
        redis_proxy_listeners: [{deployment: cache}]
      hosts:
        app1: {ansible_host: 10.213.1.41}
    # Serves the Citus packages to the other hosts. A real environment uses repos.citusdata.com.
    archive:
      hosts:
        app1:
