state:
  monitors: {cache: {notification-script: /usr/local/lib/cistern/hook}}
  files: {/usr/local/lib/cistern/hook: {kind: file, text: x, owner: root, group: root, mode: '0755', mtime: 1}}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [cache, notification-script, /usr/local/lib/cistern/hook, '""']]
  - [FILE_REMOVE, /usr/local/lib/cistern/hook]
phases: [restart, finish]
