fires:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            free: 1073741824
  findings:
    - redis1 DISK_FULL
  finding:
    message: [/var/lib/redis]
    evidence: [/var/lib/redis, [1.0 GiB, 1.0 %], 100.0 GiB]
    fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
quiet:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            free: 3221225472
  findings:
    - redis1 DISK_LOW
