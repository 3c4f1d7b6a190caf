state: {monitors: {cache: {quorum: '1', down-after-milliseconds: '30000'}}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2], [cache, down-after-milliseconds, 30000, 5000]]
observed: [cache]
