have: {is_write_blocked: true}
idle: [RESTORE_UNFINISHED_ON_OTHER_HOST]
