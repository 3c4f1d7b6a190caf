have: {settled: false, why: '[SENTINEL_PRIMARY_DISAGREEMENT] cache'}
refused: [SENTINEL_PRIMARY_DISAGREEMENT, cache]
