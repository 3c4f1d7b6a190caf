fires:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            read_only: true
  findings:
    - redis1 DISK_READ_ONLY
  finding:
    message: [/var/lib/redis]
    evidence: [/var/lib/redis, [60.0 GiB, 60.0 %], 100.0 GiB]
    fix: dmesg | tail -n 30
quiet:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            exists: false
