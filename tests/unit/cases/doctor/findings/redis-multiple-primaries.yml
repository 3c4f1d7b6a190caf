fires:
  have:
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
  findings:
    - redis2 REDIS_MULTIPLE_PRIMARIES
  finding:
    message: [cache, redis1, redis2]
    evidence: [[redis1, primary], [redis2, primary], [redis3, replica]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      redis:
        info:
          master_link_status: up
        later:
          master_link_status: up
