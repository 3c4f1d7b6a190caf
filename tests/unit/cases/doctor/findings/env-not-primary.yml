fires:
  have:
    redis1:
      redis:
        info:
          role: slave
          master_host: 192.0.2.12
          master_port: 6379
          master_link_status: up
          master_sync_in_progress: 0
          slave_repl_offset: 5000
          slave0: gone
          slave1: gone
          connected_slaves: 0
        later:
          role: slave
          master_host: 192.0.2.12
          master_port: 6379
          master_link_status: up
          master_sync_in_progress: 0
          slave_repl_offset: 5000
          slave0: gone
          slave1: gone
          connected_slaves: 0
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
    redis2:
      redis:
        info:
          role: master
          min_slaves_good_slaves: 1
          master_host: gone
          master_port: gone
          master_link_status: gone
          slave_repl_offset: gone
        later:
          role: master
          min_slaves_good_slaves: 1
          master_host: gone
          master_port: gone
          master_link_status: gone
          slave_repl_offset: gone
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
    redis3:
      redis:
        info:
          master_host: 192.0.2.12
        later:
          master_host: 192.0.2.12
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            role: slave
  findings:
    - watch1 ENV_NOT_PRIMARY
  finding:
    message: [192.0.2.11 6379]
    evidence: [replica, redis2]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env -e app_env_primary=redis2
quiet:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            role: ''
