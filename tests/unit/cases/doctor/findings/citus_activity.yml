env-database-probe-failed:
  fires:
    have:
      watch1: {app: {database: {serves: false, error: an error from the future}}}
    findings: [watch1 ENV_DATABASE_PROBE_FAILED]
    finding: {evidence: [an error from the future]}
  quiet:
    have:
      watch1: {app: {database: {serves: true}}}

# No run would fix this refusal.
env-database-probe-failed.login:
  fires:
    have:
      watch1: {app: {database: {login: refused, error: no more connections allowed (max_client_conn)}}}
    findings: [watch1 ENV_DATABASE_PROBE_FAILED]
    finding: {evidence: [max_client_conn]}
  quiet:
    have:
      watch1: {app: {database: {login: refused, error: SASL authentication failed}}}
    findings: [watch1 ENV_DATABASE_REFUSED]

env-database-refused.outdated-file:
  fires:
    have:
      watch1: {app: {differs: [DATABASE_URL], database: {login: refused, error: password authentication failed}}}
    findings: [watch1 ENV_DATABASE_REFUSED, watch1 ENV_DIFFERS]
    finding: {fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1}
  quiet:
    have:
      watch1: {app: {differs: [DATABASE_URL]}}
    findings: [watch1 ENV_DIFFERS]

citus-activity-not-inspected:
  fires:
    have:
      db1: {citus: {error: canceling statement due to lock timeout}}
    findings: [db1 CITUS_ACTIVITY_NOT_INSPECTED]
    finding: {evidence: [lock timeout]}
  quiet:
    have:
      db1: {citus: {activity: {}}}

citus-pooler-down:
  fires:
    want: &pooled {hosts: {db1: {citus_pgbouncer: true, citus_pgbouncer_pool_size: 90}}}
    have:
      db1: {citus: {activity: {}, ports: [5432]}}
    findings: [db1 CITUS_POOLER_DOWN]
    finding: {fix: systemctl restart cistern-pgbouncer-citus.service}
  quiet:
    want: *pooled
    have:
      db1: {citus: {activity: {is_standby: true}, ports: [5432]}}

citus-connections-exhausted:
  fires:
    have:
      db1: {citus: {activity: {client_limit: 100, clients: [{count: 100, user: chat_app, application: web, state: idle, most_seconds: 60}]}}}
    findings: [db1 CITUS_CONNECTIONS_EXHAUSTED]
    finding: {evidence: [[100, 100], chat_app, web]}
  quiet:
    have:
      db1: {citus: {activity: {client_limit: 100, clients: [{count: 100, is_internal: true}]}}}

citus-connections-exhausted.pool:
  fires:
    want: *pooled
    have:
      db1: {citus: {activity: {clients: [{count: 90, user: chat_app, state: idle, most_seconds: 600, least_seconds: 600}]}}}
    findings: [db1 CITUS_CONNECTIONS_EXHAUSTED]
    finding: {message: [citus_pgbouncer_pool_size]}
  quiet:
    want: *pooled
    have:
      db1: {citus: {activity: {client_limit: 100, clients: [{count: 90, user: chat_app, state: idle, most_seconds: 20, least_seconds: 20}]}}}

citus-connections-high:
  fires:
    have:
      db1: {citus: {activity: {server_limit: 100, clients: [{count: 80, user: chat_app}]}}}
    findings: [db1 CITUS_CONNECTIONS_HIGH]
    finding: {evidence: [[80, 100]]}
  quiet:
    have:
      db1: {citus: {activity: {server_limit: 100, clients: [{count: 79, user: chat_app}]}}}

citus-lock-queue:
  fires:
    have:
      db1:
        citus:
          activity:
            transactions:
              - {pid: 7, user: chat_app, application: report, state: active, seconds: 60}
              - {pid: 8, seconds: 30, blockers: [7], lock_seconds: 30}
              - {pid: 9, seconds: 20, blockers: [8], lock_seconds: 20}
    findings: [db1 CITUS_LOCK_QUEUE]
    finding: {message: [7, 2], evidence: [chat_app, report]}
  # The holders of a popular row change all the time.
  quiet:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, state: active, seconds: 1}, {pid: 8, seconds: 9, blockers: [7], lock_seconds: 1}]}}}

citus-lock-queue.working:
  fires:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, state: active, seconds: 60, locked_table: messages}]}}}
    findings: [db1 CITUS_LOCK_QUEUE]
    finding: {evidence: [messages], severity: warning}
  quiet:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, state: active, seconds: 1, locked_table: messages}]}}}

citus-transaction-idle:
  fires:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, state: idle in transaction, seconds: 400, state_seconds: 300}]}}}
    findings: [db1 CITUS_TRANSACTION_IDLE]
    finding: {message: [7]}
  quiet:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, state: active, seconds: 4000, state_seconds: 3000}]}}}

citus-prepared-transaction-old:
  fires:
    have:
      db1: {citus: {activity: {prepared: [{name: xa1, user: chat_app, database: chat, seconds: 300}]}}}
    findings: [db1 CITUS_PREPARED_TRANSACTION_OLD]
    finding: {message: [xa1], evidence: [COMMIT, ROLLBACK], fix: ''}
  quiet:
    have:
      db1: {citus: {activity: {prepared: [{name: citus_0_1_2_3, user: chat_app, database: chat, seconds: 1, waiters: [7]}]}}}

citus-commits-blocked:
  fires:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, event: SyncRep, seconds: 9, state_seconds: 9}]}}}
    findings: [db1 CITUS_COMMITS_BLOCKED]
    finding: {evidence: [1]}
  quiet:
    have:
      db1: {citus: {activity: {transactions: [{pid: 7, event: SyncRep, seconds: 9, state_seconds: 0.1}]}}}

citus-slot-retains-wal:
  fires:
    have:
      db1: {citus: {activity: {slots: [{name: cdc, retained_bytes: 100000000}]}}}
    findings: [db1 CITUS_SLOT_RETAINS_WAL]
    finding: {message: [cdc]}
  quiet:
    have:
      db1: {citus: {activity: {slots: [{name: cdc, retained_bytes: 100000000, pid: 7}, {name: citus_shard_move_slot_1, retained_bytes: 100000000}]}}}

citus-wal-fills-disk:
  fires:
    have:
      db1:
        machine: &full {disks: {/var/lib/postgresql/17/citus: {exists: true, total: 2000, free: 0, files: 0, files_free: 0, read_only: false}}}
        citus: {activity: {slots: [{name: cdc, retained_bytes: 900}]}}
    findings: [db1 CITUS_WAL_FILLS_DISK, db1 DISK_FULL]
    finding: {message: [cdc]}
  quiet:
    have:
      db1: {machine: *full, citus: {activity: {slots: [{name: cdc, retained_bytes: 9}]}}}
    findings: [db1 DISK_FULL]

citus-archive-failing:
  fires:
    have:
      db1: {citus: {activity: {archive: {files: 3, seconds: 300}}}}
    findings: [db1 CITUS_ARCHIVE_FAILING]
    finding: {evidence: [3]}
  quiet:
    have:
      db1: {citus: {activity: {archive: {files: 3, seconds: 20}}}}

citus-pages-damaged:
  fires:
    have:
      db1: {citus: {activity: {checksum_failures: 1}}}
    findings: [db1 CITUS_PAGES_DAMAGED]
    finding: {message: [1], severity: critical, fix: ''}
  quiet:
    have:
      db1: {citus: {activity: {checksum_failures: 0}}}

citus-xid-wraparound:
  fires:
    have:
      db1: {citus: {activity: {xid_age: 2140000000}}}
    findings: [db1 CITUS_XID_WRAPAROUND]
    finding: {message: [7], severity: critical}
  quiet:
    have:
      db1: {citus: {activity: {xid_age: 300000000}}}

citus-sequence-limit:
  fires:
    have:
      db1: {citus: {sequences: [{name: ids, value: 90, limit: 100}]}}
    findings: [db1 CITUS_SEQUENCE_LIMIT]
    finding: {message: [ids], fix: ''}
  quiet:
    have:
      db1: {citus: {sequences: [{name: ids, value: 89, limit: 100}]}}

unit-restart-pending:
  fires:
    have:
      db1:
        machine: {replaced: {cistern-citus-proxy.service: its library libssl.so.3}}
    findings: [db1 UNIT_RESTART_PENDING]
    finding: {evidence: [cistern-citus-proxy.service], fix: systemctl reload cistern-citus-proxy.service}
  quiet:
    have:
      db1:
        machine: {replaced: {}}

process-frozen:
  fires:
    have:
      db1:
        machine: {frozen: {postgresql@17-citus.service: [4711]}}
    findings: [db1 PROCESS_FROZEN]
    finding: {evidence: [4711], fix: systemctl kill --signal=CONT postgresql@17-citus.service}
  quiet:
    have:
      db1:
        machine: {frozen: {postgresql@17-main.service: [4711]}}
