have: {sentinels: {s3: {primary: null}}, down_after: {s3: null}}
refused: [RESTORE_SENTINEL_NOT_MONITORING, redis3, cache]
