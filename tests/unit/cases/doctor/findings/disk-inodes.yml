fires:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            files_free: 10
  findings:
    - redis1 DISK_INODES
  finding:
    message: [/var/lib/redis]
    evidence: [/var/lib/redis, 10, 1000000]
    fix: du -xh --max-depth=1 /var/lib/redis | sort -h | tail
# This file system does not report inode counts.
quiet:
  have:
    redis1:
      machine:
        disks:
          /var/lib/redis:
            files: 0
            files_free: 0
