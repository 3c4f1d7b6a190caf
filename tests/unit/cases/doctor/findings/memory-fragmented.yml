fires:
  have:
    redis1:
      redis:
        info:
          used_memory_rss: 209715200
          mem_fragmentation_ratio: 3.1
        later:
          used_memory_rss: 209715200
          mem_fragmentation_ratio: 3.1
  findings:
    - redis1 MEMORY_FRAGMENTED
  finding:
    evidence: [[mem_fragmentation_ratio, '3.1'], [used_memory, 64.0 MiB], [used_memory_rss, 200.0 MiB]]
    fix: redis-cli --askpass memory purge
# A small dataset always has a high fragmentation ratio.
quiet:
  have:
    redis1:
      redis:
        info:
          used_memory: 1048576
          used_memory_rss: 13631488
          mem_fragmentation_ratio: 13.0
        later:
          used_memory: 1048576
          used_memory_rss: 13631488
          mem_fragmentation_ratio: 13.0
