families: {user_profile: {over_ttl: 1000}}
advice: [ttl_over]
evidence: [[user_profile, '1,000', '1,000', 30 min]]
