fires:
  have:
    redis1:
      redis:
        info:
          total_net_output_bytes: 2048000000
        later:
          total_net_output_bytes: 2048000000
  findings:
    - redis1 REPLIES_LARGE
  finding:
    evidence: [100 KiB]
    fix: redis-cli --askpass --bigkeys
quiet:
  have:
    redis1:
      redis:
        info:
          total_commands_processed: 10
          total_net_output_bytes: 1024000
        later:
          total_commands_processed: 10
          total_net_output_bytes: 1024000
