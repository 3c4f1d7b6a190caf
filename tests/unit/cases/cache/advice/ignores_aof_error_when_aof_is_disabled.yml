instance: {aof: 0, aof_status: err}
advice: []
