fires:
  have:
    redis1:
      machine:
        failed_units: {cistern-redis-backup-redis1@run.service: the repository is locked}
  findings:
    - redis1 UNIT_FAILED
  finding:
    evidence: {journal: the repository is locked}
quiet:
  have:
    redis1:
      machine:
        failed_units: {}
