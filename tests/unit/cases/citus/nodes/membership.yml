activates_inactive_worker:
  have: {nodes: {w2: {active: false, synced: false}}}
  steps:
    - [CITUS_NODE_ACTIVATE, w2]

adds_new_worker:
  have: {nodes: {w3: null}, shards: {w3: null}}
  steps:
    - [CITUS_NODE_ADD, w3]

adds_worker_with_shards_disallowed:
  want: {nodes: {w3: {shards: false}}}
  have: {nodes: {w3: null}, shards: {w3: null}}
  steps:
    - [CITUS_NODE_ADD, w3]
    - [CITUS_NODE_DISALLOW_SHARDS, w3]

block_writes_mode_needs_no_logical_replication:
  want: {shard_transfer_mode: block_writes, nodes: {w3: {state: absent}}}
  have: {probes: {w2: {wal_level: replica}}, tables_without_replica_identity: [logs]}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

check_mode_adds_worker_that_is_not_installed_yet:
  # Check mode does not install the server of a new host.
  check_mode: true
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {reachable: false, error: connection refused, extension: null}}}
  steps:
    - [CITUS_NODE_ADD, w3]
  notes:
    - [CITUS_NODE_UNREACHABLE, w3, connection refused]

check_mode_adds_worker_without_citus_extension:
  # Check mode does not create the database of a new host.
  check_mode: true
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: null}}}
  steps:
    - [CITUS_NODE_ADD, w3]
  notes:
    - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]

check_mode_refuses_changes_while_existing_worker_is_down:
  check_mode: true
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {reachable: false, error: timed out, extension: null, wal_level: null}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w2, timed out]
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, timed out]

check_mode_refuses_new_worker_with_other_citus_version:
  check_mode: true
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: 12.1-1}}}
  refused:
    - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]
  notes:
    - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]

converged_cluster_needs_no_steps:
  steps: []

first_run_registers_coordinator_and_workers:
  have: {nodes: {c: null, w1: null, w2: null, w3: null}, shards: {c: null, w1: null, w2: null, w3: null}}
  steps:
    - [CITUS_COORDINATOR_SET_ADDRESS, 10.0.0.10 5432]
    - [CITUS_NODE_ADD, w1]
    - [CITUS_NODE_ADD, w2]
    - [CITUS_NODE_ADD, w3]

keeps_unreachable_empty_worker_that_is_declared:
  have:
    nodes: {w3: null}
    shards: {w3: null, w2: {count: 0, bytes: 0}}
    probes: {w2: {reachable: false, error: timed out, extension: null, wal_level: null}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w2, timed out]
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, timed out]
    - [CITUS_NODE_HAS_NO_SHARDS, w2]

lists_all_duplicate_endpoints:
  want: {nodes: {w2: {address: 10.0.0.11}, w3: {address: 10.0.0.10}}}
  refused:
    - [CITUS_ENDPOINT_DUPLICATE, '10.0.0.10 5432, 10.0.0.11 5432']
  notes:
    - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.12 5432, 8]
    - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
    - [CITUS_NODE_HAS_NO_SHARDS, w3]

previous_coordinator_address_is_not_an_undeclared_node:
  # The previous address stays in the node list until the new one is set.
  have:
    nodes: {c: null, 10.0.0.9 5432: {group: 0, active: true, synced: true, should_have_shards: false}}
    shards: {c: null, 10.0.0.9 5432: {count: 0, bytes: 0}}
    job: {id: 7, state: running}
  steps:
    - CITUS_MOVE_WAIT
    - [CITUS_COORDINATOR_SET_ADDRESS, [10.0.0.10 5432, 10.0.0.9 5432]]

refuses_changes_while_undeclared_node_is_down:
  # A node that is not in the inventory is identified by its address.
  want: {nodes: {w3: null}}
  have:
    nodes: {w2: null}
    shards: {w2: null}
    probes: {w3: {reachable: false, error: timed out, extension: null, wal_level: null}}
  refused:
    - [CITUS_NODE_UNREACHABLE, 10.0.0.13 5432, timed out]
  notes:
    - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
    - [CITUS_NODE_UNREACHABLE, 10.0.0.13 5432, timed out]

refuses_changes_while_worker_is_down:
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]

refuses_coordinator_port_mismatch:
  have: {local: {port: 5433}}
  refused:
    - [CITUS_COORDINATOR_PORT_MISMATCH, [5433, 5432]]

refuses_duplicate_endpoint:
  want: {nodes: {w3: {address: 10.0.0.12}}}
  refused:
    - [CITUS_ENDPOINT_DUPLICATE, 10.0.0.12 5432]
  notes:
    - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]

refuses_new_worker_with_other_citus_version:
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: 12.1-1}}}
  refused:
    - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]
  notes:
    - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]

refuses_new_worker_without_citus_extension:
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: null}}}
  refused:
    - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]
  notes:
    - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]

refuses_to_add_unreachable_worker:
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {reachable: false, error: connection refused, extension: null}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w3, connection refused]
  notes:
    - [CITUS_NODE_UNREACHABLE, w3, connection refused]

refuses_to_run_on_worker:
  have: {local: {group: 2}}
  refused:
    - [CITUS_NOT_COORDINATOR, 2]

registers_missing_coordinator:
  have: {nodes: {c: null}, shards: {c: null}}
  steps:
    - [CITUS_COORDINATOR_SET_ADDRESS, 10.0.0.10 5432]

reports_node_missing_from_inventory:
  want: {nodes: {w3: null}}
  steps: []
  notes:
    - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]

reports_unreachable_worker_when_nothing_changes:
  have: {probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
  steps: []
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]

tolerates_existing_worker_with_other_citus_version:
  # Versions differ during an upgrade, which changes one node at a time.
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {extension: 13.1-1}}}
  steps:
    - [CITUS_NODE_ADD, w3]

updates_changed_coordinator_address:
  have:
    nodes: {c: null, 10.0.0.9 5432: {group: 0, active: true, synced: true, should_have_shards: false}}
    shards: {c: null, 10.0.0.9 5432: {count: 0, bytes: 0}}
  steps:
    - [CITUS_COORDINATOR_SET_ADDRESS, [10.0.0.10 5432, 10.0.0.9 5432]]

waits_for_metadata_sync:
  have: {nodes: {w2: {synced: false}}}
  steps:
    - CITUS_METADATA_WAIT

waits_for_metadata_sync_before_adding_worker:
  have: {nodes: {w2: {synced: false}, w3: null}, shards: {w3: null}}
  steps:
    - CITUS_METADATA_WAIT
    - [CITUS_NODE_ADD, w3]

single_node_accepts_shards:
  want: {nodes: {w1: null, w2: null, w3: null}}
  have:
    nodes: {w1: null, w2: null, w3: null}
    shards: {w1: null, w2: null, w3: null}
    probes: {w1: null, w2: null, w3: null}
  steps:
    - [CITUS_NODE_ALLOW_SHARDS, c]

first_worker_relieves_the_coordinator:
  want: {nodes: {w3: null}}
  have:
    nodes: {c: {should_have_shards: true}, w1: null, w2: null, w3: null}
    shards: {c: {count: 8}, w1: null, w2: null, w3: null}
  steps:
    - [CITUS_NODE_ADD, w1, coordinator]
    - [CITUS_NODE_ADD, w2]
