fires:
  have:
    db1:
      citus:
        updates:
          postgresql-17: {version: 17.6-1.pgdg13+1, offered: 17.7-1.pgdg13+1, security: false}
          postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false}
  findings:
    - db1 citus-upgrade-available
  finding:
    message: [PostgreSQL]
    evidence: [[17.6-1.pgdg13+1, 17.7-1.pgdg13+1]]
    fix: ansible-playbook -i inventories/staging playbooks/citus_upgrade.yml -e cistern_target=citus
quiet:
  # citus_upgrade.yml would not install this release.
  want: {hosts: {db1: {citus: {pin: 13.0.3}}}}
  have:
    db1:
      citus:
        updates:
          postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false}
