fires:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            free: 9663676416
  findings:
    - redis1 DISK_LOW
  finding:
    message: [/var/lib/redis]
    evidence: [/var/lib/redis, [9.0 GiB, 9.0 %], 100.0 GiB]
    fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
quiet:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            free: 11811160064
