fires:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            ends: 982000
  findings:
    - db1 certificate-expired
  finding:
    message: [/etc/ssl/cistern-citus/node.crt]
    evidence: [5 h]
    fix: ansible-playbook -i inventories/staging playbooks/citus.yml --tags citus_configure
quiet:
  have:
    db1:
      citus:
        certificates:
          /etc/ssl/cistern-citus/node.crt:
            ends: 6184000
