want: {deployment: {me: f3}}
have: {is_write_blocked: true, journal: {users: {}}}
idle: null
