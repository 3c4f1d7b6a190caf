state: {monitors: {cache: {auth-user: app}}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, auth-user, app, '""']]
observed: [cache]
