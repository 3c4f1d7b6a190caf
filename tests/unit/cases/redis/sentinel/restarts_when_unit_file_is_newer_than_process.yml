state: {files: {/etc/x.d/cistern.conf: {mtime: 201}}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, /etc/x.d/cistern.conf]
phases: [restart]
