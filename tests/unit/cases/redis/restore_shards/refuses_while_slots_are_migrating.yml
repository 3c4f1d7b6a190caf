have: {nodes: {f1: {open_slots: [{slot: 5, state: migrating, node: id2}]}}}
refused: [CLUSTER_SLOTS_OPEN, 1, 5, feed1]
