redis_host_config: {maxmemory: 128mb}
# The controller, from which the tests connect.
firewall_allow: [10.213.50.1]
backup_store: {endpoint: store1, region: eu-central-1, bucket: backups}
