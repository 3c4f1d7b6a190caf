fires:
  have:
    db1:
      citus:
        metadata: {group: 2}
  findings:
    - db1 CITUS_NODE_IDENTITY_MISMATCH
  finding:
    message: [db1, 2, 0]
    evidence: [docs/recovery/citus-recovery.md]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --check
quiet:
  have:
    db1:
      citus:
        metadata: {group: 0}
