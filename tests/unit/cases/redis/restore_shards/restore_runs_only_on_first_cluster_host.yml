want: {deployment: {me: f2}}
idle: [RESTORE_ON_OTHER_HOST, feed1]
