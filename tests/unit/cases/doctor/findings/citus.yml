citus-user-undeclared:
  fires:
    have:
      db1: {citus: {users: [reporting]}}
    findings: [db1 CITUS_USER_UNDECLARED]
    finding:
      evidence: [reporting]
  quiet:
    have:
      db1: {citus: {users: []}}

citus-objects-in-catalog:
  fires:
    have:
      db1: {citus: {catalog_objects: [{kind: function, name: pg_catalog.slug(text)}]}}
    findings: [db1 CITUS_OBJECTS_IN_CATALOG]
    finding:
      evidence: [pg_catalog.slug(text)]
      fix: >-
        runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X -P pager=off -p 5432 -d chat
        -c "ALTER FUNCTION pg_catalog.slug(text) SET SCHEMA public"
  quiet:
    have:
      db1: {citus: {catalog_objects: []}}

citus-rows-hidden:
  fires:
    have:
      db1: {citus: {hidden: [{login: cistern-data, tables: [public.notes], is_connected_data_login: true}]}}
    findings: [db1 CITUS_ROWS_HIDDEN]
    finding: {evidence: [CREATE POLICY application ON public.notes], fix: ''}
  quiet:
    have:
      db1: {citus: {hidden: [{login: analyst, tables: [public.notes]}]}}

citus-role-privileged:
  fires:
    have:
      db1: {citus: {excess: [remove the attribute SUPERUSER from chat_app]}}
    findings: [db1 CITUS_ROLE_PRIVILEGED]
    finding:
      evidence: [SUPERUSER]
  quiet:
    have:
      db1: {citus: {excess: []}}

citus-backup-incomplete:
  fires:
    have:
      db1:
        citus:
          backup:
            backups: &backups [{label: first, type: full, at: 1, timeline: 1, lsn: 0/1, bytes: 1}]
            points:
              - {name: before-removal, at: 2, cluster: db1, nodes: {'0': &own {stanza: db1, timeline: 1, lsn: 0/2}, '1': {stanza: db2, timeline: 1, lsn: 0/2}}}
    findings: [db1 CITUS_BACKUP_INCOMPLETE]
    finding:
      fix: ansible-playbook -i inventories/staging cistern.core.citus_backup
  quiet:
    have:
      db1: {citus: {backup: {backups: *backups, points: [{name: current, at: 2, cluster: db1, nodes: {'0': *own}}]}}}

citus-backup-unreadable:
  fires:
    have:
      db1: {citus: {backup: {error: timeout}}}
    findings: [db1 CITUS_BACKUP_UNREADABLE]
    finding:
      evidence: [timeout]
  quiet:
    have:
      db1: {citus: {backup: gone}}

citus-data-missing:
  fires:
    have:
      db1:
        citus:
          data: {is_initialized: false}
    findings:
      - db1 CITUS_DATA_MISSING
    finding:
      message: [/var/lib/postgresql/17/citus]
      evidence: [docs/recovery/citus-recovery.md]
      fix: ansible-playbook -i inventories/staging cistern.core.citus --check
  quiet:
    have:
      db1:
        citus:
          data: {is_initialized: true}

citus-failed:
  fires:
    have:
      db1:
        citus:
          unit:
            active: failed
            sub: failed
            pid: 0
            result: exit-code
            log:
              - 'LOG:  database system is shut down'
            journal:
              - 'Error: invalid line 1 in /etc/postgresql/17/citus/conf.d/50-cistern.conf'
          endpoints:
            192.0.2.15 5432:
              connects: false
              error: Connection refused
          sockets: []
    findings:
      - db1 CITUS_FAILED
    finding:
      message: [postgresql@17-citus.service]
      evidence:
        - postgresql@17-citus.service
        - [failed, failed]
        - exit-code
        - 'LOG:  database system is shut down'
        - 'Error: invalid line 1 in /etc/postgresql/17/citus/conf.d/50-cistern.conf'
        - systemctl start postgresql@17-citus.service
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          unit:
            active: reloading
            sub: reload

citus-metadata-not-synced:
  fires:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: false, read_only: false}
    findings:
      - db1 CITUS_METADATA_NOT_SYNCED
    finding:
      message: [db1]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}

citus-missing:
  fires:
    have:
      db1:
        citus:
          unit:
            active: inactive
            sub: dead
            pid: 0
            load: not-found
            enabled: ''
          endpoints:
            192.0.2.15 5432:
              connects: false
              error: Connection refused
          sockets: []
    findings:
      - db1 CITUS_MISSING
    finding:
      message: [PostgreSQL]
      evidence: [postgresql@17-citus.service]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          unit:
            load: masked

citus-node-identity-mismatch:
  fires:
    have:
      db1:
        citus:
          metadata: {group: 2}
    findings:
      - db1 CITUS_NODE_IDENTITY_MISMATCH
    finding:
      message: [db1, 2, 0]
      evidence: [docs/recovery/citus-recovery.md]
      fix: ansible-playbook -i inventories/staging cistern.core.citus --check
  quiet:
    have:
      db1:
        citus:
          metadata: {group: 0}

citus-node-inactive:
  fires:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: false, synced: true, read_only: false}
    findings:
      - db1 CITUS_NODE_INACTIVE
    finding:
      message: [db1]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}

citus-node-read-only:
  fires:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: true}
    findings:
      - db1 CITUS_NODE_READ_ONLY
    finding:
      message: [db1]
      fix: >-
        runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X -P pager=off -p 5432 -d chat
        -c "SELECT pg_is_in_recovery(), setting, source, sourcefile FROM pg_settings WHERE name = 'default_transaction_read_only'"
  quiet:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}

citus-node-unreachable:
  fires:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: false, active: true, synced: true, error: failed to connect}
    findings:
      - db1 CITUS_NODE_UNREACHABLE
    finding:
      message: [db1]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          topology:
            192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}

citus-not-enabled:
  fires:
    have:
      db1:
        citus:
          unit:
            enabled: disabled
    findings:
      - db1 CITUS_NOT_ENABLED
    finding:
      message: [postgresql@17-citus.service]
      evidence: [postgresql@17-citus.service, disabled]
      fix: systemctl enable postgresql@17-citus.service
  quiet:
    have:
      db1:
        citus:
          unit:
            enabled: enabled-runtime

citus-not-listening:
  fires:
    have:
      db1:
        citus:
          sockets:
            - address: 127.0.0.1
              port: 5432
              pid: 100
              program: postgresql
          endpoints:
            192.0.2.15 5432:
              connects: false
              error: Connection refused
    findings:
      - db1 CITUS_NOT_LISTENING
    finding:
      message: [PostgreSQL, 192.0.2.15, 5432]
      evidence: [[127.0.0.1, 5432]]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          sockets:
            - address: '*'
              port: 5432
              pid: 100
              program: postgresql

citus-restart-pending:
  fires:
    have:
      db1:
        citus:
          unit:
            replaced: its library libssl.so.3
    findings:
      - db1 CITUS_RESTART_PENDING
    finding:
      message: [PostgreSQL, libssl.so.3]
      fix: systemctl restart postgresql@17-citus.service
  quiet:
    have:
      db1:
        citus:
          unit:
            replaced: ''

citus-restarted:
  fires:
    have:
      db1:
        citus:
          unit:
            restarts: 3
            log:
              - segfault
    findings:
      - db1 CITUS_RESTARTED
    finding:
      message: [postgresql@17-citus.service]
      evidence: [3, segfault]
      fix: journalctl --unit postgresql@17-citus.service --lines 100; systemctl reset-failed postgresql@17-citus.service
  quiet:
    have:
      db1:
        citus:
          unit:
            restarts: 0

citus-security-update-available:
  fires:
    want: {hosts: {db1: {citus_version: '13.0'}}}
    have:
      db1:
        citus:
          updates:
            postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false, hold: false}
            postgresql-17: {version: 17.6-0+deb13u1, offered: 17.7-0+deb13u1, security: true, hold: false}
    findings:
      - db1 CITUS_SECURITY_UPDATE_AVAILABLE
    finding:
      message: [PostgreSQL]
      evidence: [[17.6-0+deb13u1, 17.7-0+deb13u1]]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_upgrade -e cistern_target=chat
  quiet:
    have:
      db1:
        citus:
          updates: {}

citus-shards-missing:
  fires:
    have:
      db1:
        citus:
          metadata: {shard_tables: '102008'}
    findings:
      - db1 CITUS_SHARDS_MISSING
    finding:
      message: [db1, 1, 2, 102009]
      evidence: [docs/recovery/citus-recovery.md]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
  quiet:
    have:
      db1:
        citus:
          metadata: {shard_tables: 102009 102008 102010}

citus-stopped:
  fires:
    have:
      db1:
        citus:
          unit:
            active: inactive
            sub: dead
            pid: 0
          endpoints:
            192.0.2.15 5432:
              connects: false
              error: Connection refused
          sockets: []
    findings:
      - db1 CITUS_STOPPED
    finding:
      message: [postgresql@17-citus.service]
      evidence: [postgresql@17-citus.service, [inactive, dead]]
      fix: systemctl start postgresql@17-citus.service
  quiet:
    have:
      db1:
        citus:
          unit:
            active: active
            sub: running

citus-upgrade-available:
  fires:
    have:
      db1:
        citus:
          updates:
            postgresql-17: {version: 17.6-1.pgdg13+1, offered: 17.7-1.pgdg13+1, security: false, hold: false}
            postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false, hold: false}
    findings:
      - db1 CITUS_UPGRADE_AVAILABLE
    finding:
      message: [PostgreSQL]
      evidence: [[17.6-1.pgdg13+1, 17.7-1.pgdg13+1]]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_upgrade -e cistern_target=chat
  quiet:
    # citus_upgrade.yml would not install this release.
    want: {hosts: {db1: {citus_version: 13.0.3}}}
    have:
      db1:
        citus:
          updates:
            postgresql-17-citus-13.0: {version: 13.0.3.citus-1, offered: 13.0.4.citus-1, security: false, hold: false}

citus-series-available:
  fires:
    have:
      db1:
        citus:
          series:
            postgresql-17: {version: 17.6-1, offered: 18.1-1, security: false, hold: true}
            postgresql-17-citus-13.4: {version: 13.4.0.citus-1, offered: 15.0.0.citus-1, security: false, hold: true}
    findings:
      - db1 CITUS_SERIES_AVAILABLE
    finding:
      severity: note
      evidence: [[17.6-1, 18.1-1], [13.4.0.citus-1, 15.0.0.citus-1]]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_upgrade -e cistern_target=chat -e citus_version=15.0 --check
  quiet:
    have: {db1: {citus: {series: {}}}}
