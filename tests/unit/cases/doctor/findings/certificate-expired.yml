fires:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            expires: 982000
  findings:
    - db1 CERTIFICATE_EXPIRED
  finding:
    message: [/etc/ssl/cistern-citus/node.crt]
    evidence: [5 h]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --tags citus_configure
quiet:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            expires: 6184000
