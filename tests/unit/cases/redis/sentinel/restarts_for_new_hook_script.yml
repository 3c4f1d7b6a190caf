spec:
  hooks: {notification-script: /usr/local/lib/cistern/hook}
  files:
    - {path: /etc/x.d/cistern.conf, content: more, owner: root, group: root, mode: '0644', needs_restart: true}
    - {path: /usr/local/lib/cistern/hook, content: x, owner: root, group: root, mode: '0755'}
steps:
  - [FILE_WRITE, /etc/x.d/cistern.conf]
  - [FILE_WRITE, /usr/local/lib/cistern/hook]
  - UNIT_DAEMON_RELOAD
  - [UNIT_RESTART, redis-sentinel.service, [cache, notification-script, '""', /usr/local/lib/cistern/hook], /etc/x.d/cistern.conf]
phases: [change, restart]
