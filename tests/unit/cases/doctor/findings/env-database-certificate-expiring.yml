fires:
  have:
    watch1:
      app:
        database:
          ends: 2036800
  findings:
    - watch1 env-database-certificate-expiring
  finding:
    message: [192.0.2.15 5432]
    evidence: [12 days]
    fix: ansible-playbook -i inventories/staging playbooks/citus.yml --tags citus_configure
quiet:
  have:
    watch1:
      app:
        database:
          ends: 3678400
