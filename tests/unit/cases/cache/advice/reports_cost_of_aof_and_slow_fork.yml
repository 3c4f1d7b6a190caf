instance: {aof: 1, fork_usec: 250000}
advice: [persistence]
evidence:
  - [250.0 ms]
  - []
