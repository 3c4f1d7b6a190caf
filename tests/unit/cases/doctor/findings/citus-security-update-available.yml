fires:
  want: {hosts: {db1: {citus_version: '13.0'}}}
  have:
    db1:
      citus:
        updates:
          postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false, hold: false}
          postgresql-17: {version: 17.6-0+deb13u1, offered: 17.7-0+deb13u1, security: true, hold: false}
  findings:
    - db1 CITUS_SECURITY_UPDATE_AVAILABLE
  finding:
    message: [PostgreSQL]
    evidence: [[17.6-0+deb13u1, 17.7-0+deb13u1]]
    fix: ansible-playbook -i inventories/staging cistern.core.citus_upgrade -e cistern_target=chat
quiet:
  have:
    db1:
      citus:
        updates: {}
