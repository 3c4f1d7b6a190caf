families: {user_profile: {type: any, types: {list: 1000}, without_ttl: 1, biggest: [{key: 'user_profile:7', bytes: 2097152}]}}
advice: [leak, big_values]
