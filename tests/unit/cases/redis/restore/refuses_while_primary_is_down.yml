# The Sentinels have not detected the failure yet.
have: {nodes: {r1: {is_reachable: false, error: nothing answers}}, settings: null}
refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]
