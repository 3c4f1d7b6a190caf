---
# The production environment. Each inventory host in the group redis is one Redis instance. The session store shares the cache machines, with its own
# port and instance name, and one Sentinel per machine monitors both deployments. Peers and the application connect to redis_address.
# Citus hosts with the same citus_group are a primary and its standby; the coordinators are group 0. Three of these machines also run etcd.
all:
  vars:
    cistern_monitoring: true
    cistern_firewall: true
  children:
    redis:
      children:
        cache:
          hosts:
            cache1: {ansible_host: cache1.example.com, redis_address: 198.51.100.11}
            cache2: {ansible_host: cache2.example.com, redis_address: 198.51.100.12}
            cache3: {ansible_host: cache3.example.com, redis_address: 198.51.100.13}
        sessions:
          hosts:
            sessions1: {ansible_host: cache1.example.com, redis_address: 198.51.100.11}
            sessions2: {ansible_host: cache2.example.com, redis_address: 198.51.100.12}
            sessions3: {ansible_host: cache3.example.com, redis_address: 198.51.100.13}
    citus:
      children:
        citus_coordinator:
          hosts:
            db1: {ansible_host: db1.example.com, citus_address: 198.51.100.31}
            db4: {ansible_host: db4.example.com, citus_address: 198.51.100.34}
        citus_worker:
          hosts:
            db2: {ansible_host: db2.example.com, citus_address: 198.51.100.32, citus_group: 1}
            db5: {ansible_host: db5.example.com, citus_address: 198.51.100.35, citus_group: 1}
            db3: {ansible_host: db3.example.com, citus_address: 198.51.100.33, citus_group: 2}
            db6: {ansible_host: db6.example.com, citus_address: 198.51.100.36, citus_group: 2}
    citus_etcd:
      hosts:
        db4:
        db5:
        db6:
      vars:
        etcd_address: "{{ citus_address }}"
    monitoring:
      hosts:
        watch1: {ansible_host: watch1.example.com, monitoring_address: 198.51.100.41}
    app:
      hosts:
        app1.example.com: {firewall_source_addresses: [198.51.100.21]}
        app2.example.com: {firewall_source_addresses: [198.51.100.22]}
