# The Sentinels have not detected the failure yet.
have: {nodes: {r1: {answers: false, why: nothing answers}}, settings: null}
refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]
