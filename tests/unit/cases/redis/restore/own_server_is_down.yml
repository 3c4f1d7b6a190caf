# its Sentinels have not noticed yet
have: {nodes: {r1: {answers: false, why: nothing answers}}, settings: null}
refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]
