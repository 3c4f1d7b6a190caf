families: {user_profile: {biggest: [{key: 'user_profile:7', bytes: 204800}]}}
advice: [big_values]
evidence: [[user_profile, 'user_profile:7', 200 KiB, 100 B]]
