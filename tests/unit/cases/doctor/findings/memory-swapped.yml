fires:
  have:
    redis1:
      redis:
        swapped: 3145728
  findings:
    - redis1 MEMORY_SWAPPED
  finding:
    evidence: [3.0 MiB, [used_memory, 64.0 MiB]]
    fix: free --human; vmstat 1 5
quiet:
  have:
    redis1:
      redis:
        swapped: 0
