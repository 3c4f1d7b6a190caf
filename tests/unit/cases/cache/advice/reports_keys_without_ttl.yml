families: {user_profile: {without_ttl: 30, samples: {without_ttl: ['user_profile:7']}}}
advice: [ttl_missing]
severity: high
evidence: [[user_profile, 30, '1,000', 3.0 %, 'user_profile:7']]
