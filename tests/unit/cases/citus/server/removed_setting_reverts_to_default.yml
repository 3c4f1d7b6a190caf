want: {conf: {content: y}}
have:
  new_values: {max_locks_per_transaction: '64'}
  running:
    settings:
      max_locks_per_transaction:
        setting: '256'
        shown: '256'
        pending_restart: false
        sourcefile: /etc/postgresql/15/citus/conf.d/50-cistern.conf
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
  - [CITUS_RESTART_PENDING, [15/citus, max_locks_per_transaction, 256]]
