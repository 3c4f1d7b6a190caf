# The addresses and sizes with which inventories/production runs in the lab. The tests pass both inventories, this one last.
# Debian testing has the newest programs. store1 serves the S3 bucket, PostgreSQL 17 from Debian 13, and Citus.
all:
  vars:
    lab_network: production
    lab_subnet: 10.213.50.0/24
    lab_suite: forky
  hosts:
    cache1: {ansible_host: 10.213.50.11, redis_address: 10.213.50.11}
    cache2: {ansible_host: 10.213.50.12, redis_address: 10.213.50.12}
    cache3: {ansible_host: 10.213.50.13, redis_address: 10.213.50.13}
    sessions1: {ansible_host: 10.213.50.11, redis_address: 10.213.50.11}
    sessions2: {ansible_host: 10.213.50.12, redis_address: 10.213.50.12}
    sessions3: {ansible_host: 10.213.50.13, redis_address: 10.213.50.13}
    app1.example.com: {ansible_host: 10.213.50.21, firewall_source_addresses: [10.213.50.21]}
    app2.example.com: {ansible_host: 10.213.50.22, firewall_source_addresses: [10.213.50.22]}
    db1: {ansible_host: 10.213.50.31, citus_address: 10.213.50.31}
    db2: {ansible_host: 10.213.50.32, citus_address: 10.213.50.32}
    db3: {ansible_host: 10.213.50.33, citus_address: 10.213.50.33}
    db4: {ansible_host: 10.213.50.34, citus_address: 10.213.50.34}
    db5: {ansible_host: 10.213.50.35, citus_address: 10.213.50.35}
    db6: {ansible_host: 10.213.50.36, citus_address: 10.213.50.36}
    watch1: {ansible_host: 10.213.50.41, monitoring_address: 10.213.50.41}
  children:
    store:
      hosts:
        store1:
          ansible_host: 10.213.50.9
          lab_suite: trixie
          store_settings: {bucket: backups, keys: {throw-away-key: throw-away-key-secret}}
    archive:
      hosts:
        store1:
