fires:
  have:
    redis3:
      state: failed
      error: Timed out after 45 seconds.
      machine: gone
      redis: gone
      sentinel: gone
      clock: gone
  findings:
    - redis3 HOST_NOT_INSPECTED
  finding:
    evidence: [Timed out after 45 seconds.]
    fix: ansible-playbook -i inventories/staging cistern.core.doctor -vvv --limit redis3
# A host outside --limit is not queried.
quiet:
  have:
    redis3: gone
