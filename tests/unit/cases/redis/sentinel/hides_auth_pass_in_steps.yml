state: {monitors: {cache: {auth-pass: old}}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, auth-pass, (hidden), (hidden)]]
