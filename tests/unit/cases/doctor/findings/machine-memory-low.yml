fires:
  have:
    redis1:
      machine:
        memory:
          available: 171798691
  findings:
    - redis1 MACHINE_MEMORY_LOW
  finding:
    evidence: [163.8 MiB, 4.0 GiB]
    fix: ps -eo rss,pid,comm --sort=-rss | head
quiet:
  have:
    redis1:
      machine:
        memory:
          available: 257698037
