postgresql_package_source: distribution
citus_apt_repository:
  uri: http://10.213.50.9:8099/archive
  suite: bookworm
  components: [main]
  key: "{{ __lab_state }}/citus-archive-{{ lab_network }}.asc"
citus_client_networks: [10.213.50.0/24]
citus_group_config: {shared_buffers: 32MB}
backup_store: {endpoint: store1, region: eu-central-1, bucket: backups}
