citus-coordinator-data-lost:
  fires:
    have:
      db2: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
    findings: [db2 CITUS_COORDINATOR_DATA_LOST]
    finding:
      message: [db2, db4]
      evidence: [docs/recovery/citus-recovery.md]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
  # A standby can be copied from its primary again.
  quiet:
    have:
      db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}

citus-disconnect-unavailable:
  fires:
    have:
      db2: {citus: {member: {can_close_connections: false}}}
    findings: [db2 CITUS_DISCONNECT_UNAVAILABLE]
    finding:
      evidence: [CAP_NET_ADMIN]
      fix: ''
  quiet:
    have:
      db2: {citus: {member: {can_close_connections: true}}}

citus-etcd-unavailable:
  fires:
    have:
      db1: {citus: {member: {group: null, etcd_error: timed out}}}
      db2: {citus: {member: {group: null, etcd_error: timed out}}}
    findings: [db1 CITUS_ETCD_UNAVAILABLE, db2 CITUS_ETCD_UNAVAILABLE]
    finding:
      evidence: [timed out]
      fix: "journalctl --unit patroni@17-citus.service --lines 5000 | grep -Ev 'INFO: (no action|Lock owner)' | tail --lines 30"
  quiet:
    have:
      db1: {citus: {member: {etcd_error: ''}}}

citus-failover-unavailable.no-candidate:
  fires:
    have:
      db1: {citus: {member: {group: {candidates: []}}}}
    findings: [db2 CITUS_FAILOVER_UNAVAILABLE]
    finding:
      message: [0]
  quiet:
    have:
      db1: {citus: {member: {group: {candidates: [db1]}}}}

citus-failover-unavailable.paused:
  fires:
    have:
      db3: {citus: {member: {group: {is_paused: true}}}}
    findings: [db4 CITUS_FAILOVER_UNAVAILABLE]
    finding:
      fix: runuser --pty -u postgres -- patronictl -c /etc/patroni/17-citus.yml resume --group 1
  quiet:
    have:
      db3: {citus: {member: {group: {is_paused: false}}}}

citus-multiple-primaries:
  fires:
    have:
      db3: {citus: {member: {role: primary}}}
    findings: [db3 CITUS_MULTIPLE_PRIMARIES]
    finding:
      message: [1, db3, db4]
  quiet:
    have:
      db3: {citus: {member: {role: standby}}}

citus-no-primary:
  fires:
    have:
      db3: {citus: {member: {group: {leader: ''}}}}
      db4: {citus: {member: {role: standby, group: {leader: ''}}}}
    findings: [db3 CITUS_NO_PRIMARY]
    finding:
      message: [1]
      fix: runuser --pty -u postgres -- patronictl -c /etc/patroni/17-citus.yml list
  quiet:
    have:
      db4: gone

citus-no-primary.slow-query:
  fires:
    have:
      db3: {citus: {member: {group: {leader: ''}}}}
      db4: {citus: {member: {role: null, group: {leader: ''}}}}
    findings: [db3 CITUS_NO_PRIMARY]
    finding: {message: [1]}
  quiet:
    have:
      db4: {citus: {member: {role: null}}}

citus-node-address-changed:
  fires:
    have:
      db2:
        citus:
          metadata:
            nodes:
              - {address: 192.0.2.16, port: 5432, group: 0, id: 1, synced: true}
              - {address: 192.0.2.99, port: 5432, group: 1, id: 2, synced: true}
    findings: [db4 CITUS_NODE_ADDRESS_CHANGED]
    finding:
      message: [db4, 192.0.2.99]
      fix: ansible-playbook -i inventories/staging cistern.core.citus --check
  # A standby can be copied from its primary again.
  quiet:
    have:
      db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}

citus-node-data-lost:
  fires:
    have:
      db2: {citus: {metadata: {sole_copies: {'1': 4}}}}
      db4: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
    findings: [db4 CITUS_NODE_DATA_LOST]
    finding:
      message: [db4, 4]
      evidence: [docs/recovery/citus-recovery.md]
      fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
  # A standby can be copied from its primary again.
  quiet:
    have:
      db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}

citus-node-foreign:
  fires:
    have:
      db4: {citus: {metadata: {nodes: [{address: 192.0.2.99, port: 5432, group: 0, id: 1, synced: true}]}}}
    findings: [db4 CITUS_NODE_FOREIGN]
    finding:
      message: [db4, 192.0.2.99]
      fix: ansible-playbook -i inventories/staging cistern.core.citus --check
  # A standby can be copied from its primary again.
  quiet:
    have:
      db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}

citus-patroni-unavailable:
  fires:
    have:
      db4: {citus: {member: {group: null, api_error: timed out}}}
    findings: [db4 CITUS_PATRONI_UNAVAILABLE]
    finding:
      evidence: [timed out]
      fix: "journalctl --unit patroni@17-citus.service --lines 5000 | grep -Ev 'INFO: (no action|Lock owner)' | tail --lines 30"
  quiet:
    have:
      db3: {citus: {unit: {active: inactive}, member: {role: null, group: null, api_error: refused}}}
    findings: [db3 CITUS_STOPPED]

citus-standby-not-streaming:
  fires:
    have:
      db3: {citus: {member: {group: {streaming: [], candidates: []}}}}
    findings: [db3 CITUS_STANDBY_NOT_STREAMING, db4 CITUS_FAILOVER_UNAVAILABLE]
    finding:
      message: [db3, 1]
      fix: "journalctl --unit patroni@17-citus.service --lines 5000 | grep -Ev 'INFO: (no action|Lock owner)' | tail --lines 30"
  quiet:
    have:
      db3: gone

etcd-alarm:
  fires:
    have:
      db1: &view {etcd: {members: {db1: {alarms: [CORRUPT]}}}}
      db2: *view
      db3: *view
    findings: [db1 ETCD_ALARM]
    finding:
      message: [CORRUPT]
      fix: journalctl --unit cistern-etcd.service --lines 30
  quiet:
    have:
      db1: {etcd: {members: {db1: {alarms: []}}}}

etcd-member-down:
  fires:
    have:
      db1: &view2 {etcd: {members: {db3: {is_healthy: false}}}}
      db2: *view2
      db3: *view2
    findings: [db3 ETCD_MEMBER_DOWN]
    finding:
      message: [db3]
      evidence: [[firewall, db3]]
      fix: journalctl --unit cistern-etcd.service --lines 30
  quiet:
    have:
      db1: {etcd: {members: {db1: {alarms: []}}}}

etcd-member-unknown:
  fires:
    have:
      db1: &view3 {etcd: {members: {old: {}}}}
      db2: *view3
      db3: *view3
    findings: [db1 ETCD_MEMBER_UNKNOWN]
    finding:
      message: [old]
      evidence: [cistern_confirm=old]
      fix: ansible-playbook -i inventories/staging cistern.core.citus --check
  quiet:
    have:
      db1: {etcd: {members: {db1: {alarms: []}}}}

etcd-no-quorum:
  fires:
    have:
      db1: &view4 {etcd: {members: {db1: gone, db2: gone, db3: gone}}}
      db2: *view4
      db3: *view4
    findings: [db1 ETCD_NO_QUORUM]
    finding:
      evidence: [[db1, active, db2, db3], docs/citus/etcd.md]
      fix: journalctl --unit cistern-etcd.service --lines 30
  quiet:
    have:
      # Only this member is cut off.
      db1: {etcd: {members: {db1: gone, db2: gone, db3: gone}}}

etcd-no-space:
  fires:
    have:
      db1: &view5 {etcd: {members: {db1: {alarms: [NOSPACE]}}}}
      db2: *view5
      db3: *view5
    findings: [db1 ETCD_NO_SPACE]
    finding:
      message: [db1, NOSPACE]
      evidence: [[compact, defrag, disarm]]
      fix: journalctl --unit cistern-etcd.service --lines 30
  quiet:
    have:
      db1: {etcd: {members: {db1: {alarms: []}}}}
