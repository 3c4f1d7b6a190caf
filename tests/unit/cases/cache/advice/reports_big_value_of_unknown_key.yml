unknown: {keys: 5, bytes: 204800, biggest: [{key: 'a:1', bytes: 204400}]}
advice: [big_values]
evidence: [['a:1', 200 KiB, 40.0 KiB]]
