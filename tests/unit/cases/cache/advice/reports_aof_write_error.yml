instance: {aof: 1, aof_status: err}
advice: [persistence_fails, persistence]
evidence: [[ok, err]]
