spec: {password: open sesame}
refused: [SENTINEL_PASSWORD_INVALID_CHARACTER, redis_sentinel_password]
