instance: {fork_usec: 9000}
advice: []
