have: {sentinels: {s2: {answers: false, why: no route, primary: null}}, timeout: {s2: null}}
refused: [RESTORE_SENTINEL_UNREACHABLE, redis2, no route]
