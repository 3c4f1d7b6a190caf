state:
  blocked: {cache: {code: SOME_PROBLEM, problem: why}, old: {code: SOME_PROBLEM, problem: why}}
  monitors: {cache: {quorum: '1'}, old: {quorum: '2'}}
  # The restart for this change is deferred too.
  settings: {port: ['26380']}
  options: {resolve-hostnames: 'yes'}
steps:
  - [SENTINEL_SET_CONFIG, [resolve-hostnames, 'yes', 'no']]
notes:
  - [SENTINEL_UNMANAGED_MONITOR, old]
