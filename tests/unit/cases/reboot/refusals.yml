all_confirmations_come_together:
  machines: {a: {}, b: {}, c: {}}
  groups: [{members: [a]}, {members: [b], is_persistent: false}, {members: [c], product: citus}]
  confirm: [a]
  errors:
    - [REBOOT_LOSES_DATA, cistern_confirm=b]
    - [REBOOT_STOPS_PRIMARY, cistern_confirm=c]
    - [REBOOT_UNCONFIRMED, 'a,b,c']

primary_and_its_only_replica_share_a_machine:
  machines: {a: {hosts: [a, a2]}}
  groups: [{members: [a, a2]}]
  errors: [[REBOOT_STOPS_PRIMARY, cistern_confirm=a]]

no_replica_may_be_promoted:
  machines: {a: {}}
  groups: [{members: [a, b], candidates: []}]
  errors: [REBOOT_STOPS_PRIMARY]

plain_replication_is_not_switched_over:
  machines: {a: {}, b: {}}
  groups: [{members: [a, b], has_discovery: false}]
  errors: [[REBOOT_STOPS_PRIMARY, cistern.core.redis_switchover, cistern_confirm=a]]

only_replica_is_needed_for_writes_before_and_after_the_switchover:
  machines: {a: {}, b: {}}
  groups: [{members: [a, b], min_replicas: 1}]
  errors: [[REBOOT_BLOCKS_WRITES, cistern_confirm=b], [REBOOT_BLOCKS_WRITES, cistern_confirm=a], REBOOT_UNCONFIRMED]

strict_synchronous_mode_needs_the_only_standby:
  machines: {b: {}}
  groups: [{members: [a, b], min_replicas: 1, product: citus}]
  errors: [[REBOOT_BLOCKS_WRITES, synchronous_mode_strict]]

machine_has_a_majority_of_the_votes:
  machines: {a: {hosts: [a, a2], quorums: [{name: etcd, voters: [a, a2, b], needed: 2}]}}
  errors: [[REBOOT_LOSES_QUORUM, etcd, [1, 2]]]

health_problem_cannot_be_confirmed:
  machines: {a: {problems: [{code: ETCD_MEMBER_DOWN, problem: b is down}]}}
  confirm: [a, b]
  errors: [ETCD_MEMBER_DOWN, REBOOT_NOT_REDUNDANT]

dead_standby_is_not_reported_as_a_risk_to_confirm:
  machines: {a: {problems: [{code: CITUS_STANDBY_NOT_STREAMING, problem: b is down}]}}
  groups: [{members: [a, b], candidates: [], product: citus}]
  errors: [CITUS_STANDBY_NOT_STREAMING, REBOOT_NOT_REDUNDANT]

controller_cannot_be_confirmed:
  machines: {a: {hosts: [a, a2], boot: {kernel: controller, pid_namespace: 'pid:[1]'}}}
  confirm: [a]
  errors: [[REBOOT_OF_CONTROLLER, '!a,!a2']]

controller_runs_in_a_container_of_the_machine:
  machines: {a: {boot: {kernel: controller, pid_namespace: 'pid:[4026531836]'}}}
  errors: [REBOOT_OF_CONTROLLER]

machine_has_two_addresses:
  machines: {a: {}, b: {boot: {kernel: a, pid_namespace: ''}}}
  errors: [[REBOOT_MACHINE_AMBIGUOUS, a, b]]

confirmed_downtime_does_not_empty_unlogged_tables:
  machines: {a: {}, b: {}}
  groups: [{members: [a, b], product: citus, deployment: chat, unlogged: [sessions]}]
  confirm: [a, b]
  errors: [[CITUS_UNLOGGED_TABLES_EMPTIED, sessions, 'cistern_confirm=chat:unlogged'], REBOOT_UNCONFIRMED]
