families: {user_profile: {without_ttl: 10}}
advice: []
