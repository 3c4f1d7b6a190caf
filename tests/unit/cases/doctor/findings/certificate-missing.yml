fires:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            exists: false
            expires: null
  findings:
    - db1 CERTIFICATE_MISSING
  finding:
    message: [/etc/ssl/cistern-citus/node.crt]
    evidence: [/etc/ssl/cistern-citus/node.crt]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --tags citus_configure
quiet:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            exists: true
