fires:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            expires: 2036800
  findings:
    - db1 CERTIFICATE_EXPIRING
  finding:
    message: [/etc/ssl/cistern-citus/node.crt]
    evidence: [12 days]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --tags citus_configure
quiet:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            expires: 3678400
