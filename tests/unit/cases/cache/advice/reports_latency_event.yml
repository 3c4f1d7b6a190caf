instance: {at: 1000, latency: {events: [{event: fork, at: 900, latest_ms: 120, longest_ms: 300}]}}
advice: [slow]
evidence: [[fork, 120 ms, 300 ms]]
