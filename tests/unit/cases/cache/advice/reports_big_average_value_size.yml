families: {user_profile: {bytes: 20480000, biggest: [{key: 'user_profile:7', bytes: 20480}]}}
advice: [big_values]
