families: {user_profile: {wrong_type: 2, types: {string: 998, hash: 2}}}
advice: [types]
evidence: [[user_profile, 2, hash, string]]
