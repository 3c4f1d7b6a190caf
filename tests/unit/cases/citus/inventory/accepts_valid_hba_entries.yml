hosts:
  c:
    says:
      citus_hba:
        - {user: ops, address: 10.0.0.0/8}
        - {user: 'ops,dba', address: '2001:db8::/32', method: cert, options: 'map=ops clientname=DN'}
        - {user: monitoring, type: local, method: peer}
        - {user: all, address: all, type: host, method: reject}
        - {user: backup, address: backup.example.org}
        - {user: "+bürgerämter,O'Neil", address: .example.org, database: Übersicht}
