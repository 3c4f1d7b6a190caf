fires:
  have:
    redis1:
      redis:
        swapped: 3145728
  findings:
    - redis1 memory-swapped
  finding:
    evidence: [3.0 MiB, [used_memory, 64.0 MiB]]
    fix: free --human; vmstat 1 5
quiet:
  have:
    redis1:
      machine:
        memory:
          swap_total: 1073741824
          swap_free: 1073741824
