spec: {deployments: [{name: cache, quorum: 2, auth_pass: 'open"', settings: {}}]}
refused: [SENTINEL_PASSWORD_INVALID_CHARACTER, redis_password, cache]
