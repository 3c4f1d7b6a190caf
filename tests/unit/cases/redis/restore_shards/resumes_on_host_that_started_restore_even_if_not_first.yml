want: {me: f3}
have: {closed: true, journal: {users: {}}}
idle: ''
