fires:
  have:
    db1:
      citus:
        data: {is_initialized: false}
  findings:
    - db1 CITUS_DATA_MISSING
  finding:
    message: [/var/lib/postgresql/17/citus]
    evidence: [docs/recovery/citus-recovery.md]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --check
quiet:
  have:
    db1:
      citus:
        data: {is_initialized: true}
