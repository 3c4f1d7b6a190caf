have: {monitors: {mymaster: {quorum: '2', flags: master}}}
steps:
  - [SENTINEL_REMOVE_MONITOR, mymaster]
# its servers are not in the inventory
observed: []
