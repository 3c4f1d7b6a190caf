have: {sentinels: {s2: {is_reachable: false, error: no route, primary: null}}, down_after: {s2: null}}
refused: [RESTORE_SENTINEL_UNREACHABLE, redis2, no route]
