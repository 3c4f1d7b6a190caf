have: {sentinels: {s3: {primary: null}}, timeout: {s3: null}}
refused: [RESTORE_SENTINEL_NOT_MONITORING, redis3, cache]
