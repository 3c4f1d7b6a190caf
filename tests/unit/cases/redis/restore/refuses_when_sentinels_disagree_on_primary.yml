have: {settled: false, reason: {code: SENTINEL_PRIMARY_DISAGREEMENT, problem: cache}}
refused: [SENTINEL_PRIMARY_DISAGREEMENT, cache]
