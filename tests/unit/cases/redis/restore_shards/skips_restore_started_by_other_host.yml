have: {closed: true}
idle: [RESTORE_UNFINISHED_ON_OTHER_HOST]
