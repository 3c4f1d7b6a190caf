# `plan` has the machines in order, each with the replicas that are promoted before its reboot.
replicas_reboot_first:
  machines: {a: {}, b: {}, c: {}}
  groups: [{members: [a, b, c], min_replicas: 1}]
  plan: {b: [], c: [], a: [b]}

machines_without_updates_are_skipped:
  machines: {a: {reason: ''}, b: {}}
  groups: [{members: [a, b]}, {members: [a]}]
  plan: {b: []}

each_primary_on_shared_machines_moves_once:
  machines: {a: {}, b: {hosts: [b, b2]}, c: {}}
  groups: [{members: [a, b], product: citus}, {members: [b2, c], product: citus}, {members: [b, a, c]}]
  plan: {c: [], b: [c, c], a: [b]}

one_of_two_crossed_primaries_moves_twice:
  machines: {a: {}, b: {}}
  groups: [{members: [a, b]}, {members: [b, a], product: citus}]
  plan: {a: [b], b: [a, a]}

replica_on_the_same_machine_is_not_promoted:
  machines: {a: {hosts: [a, a2]}}
  groups: [{members: [a, a2, b]}]
  plan: {a: [b]}

only_the_synchronous_standby_is_promoted:
  machines: {a: {}}
  groups: [{members: [a, b, c], candidates: [c], product: citus}]
  plan: {a: [c]}

cluster_primaries_return_before_the_next_machine:
  machines: {a: {hosts: [a, a2]}, b: {hosts: [b, b2]}}
  groups: [{members: [a, b2], switches_back: true}, {members: [b, a2], switches_back: true}]
  plan: {a: [b2], b: [a2]}

cluster_primaries_of_an_unfinished_run_return_before_the_first_machine:
  machines: {a: {hosts: [a, a2], former_primaries: [a]}, b: {hosts: [b, b2]}}
  groups: [{members: [b2, a], switches_back: true}, {members: [b, a2], switches_back: true}]
  plan: {a: [b2], b: [a2]}

machine_with_only_a_vote_needs_no_switchover:
  machines: {a: {quorums: [{name: etcd, voters: [a, b, c], needed: 2}]}}
  plan: {a: []}

confirmed_primary_reboots_in_place:
  machines: {a: {}}
  groups: [{members: [a, b], has_discovery: false}]
  confirm: [a]
  plan: {a: []}

container_next_to_the_controller_reboots:
  machines: {a: {boot: {kernel: controller, pid_namespace: 'pid:[2]'}}}
  plan: {a: []}
