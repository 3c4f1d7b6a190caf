fires:
  have:
    redis3:
      state: unreachable
      error: 'Failed to connect to the host via ssh: No route to host'
      machine: gone
      redis: gone
      sentinel: gone
      clock: gone
  findings:
    - redis3 HOST_UNREACHABLE
  finding:
    evidence: ['Failed to connect to the host via ssh: No route to host']
    fix: ansible -i inventories/staging redis3 -m ansible.builtin.ping
# A reachable host that returns no data is reported as HOST_NOT_INSPECTED.
quiet:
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
