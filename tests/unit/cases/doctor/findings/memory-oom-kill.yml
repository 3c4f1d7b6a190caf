fires:
  have:
    redis2:
      machine:
        oom_kills:
          - '2026-01-01T10:00:00 redis2 kernel: Out of memory: Killed process 100 (redis-server)'
  findings:
    - redis2 MEMORY_OOM_KILL
  finding:
    evidence: ['2026-01-01T10:00:00 redis2 kernel: Out of memory: Killed process 100 (redis-server)']
    fix: journalctl --since=-24h --grep='oom-kill|Out of memory'
quiet:
  have:
    redis2:
      machine:
        memory:
          available: 1073741824
