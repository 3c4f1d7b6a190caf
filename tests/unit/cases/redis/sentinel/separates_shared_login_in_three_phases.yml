state:
  default: {access: full}
  admin: {passwords: [], access: other}
  options: {sentinel-user: '', sentinel-pass: sesame}
steps:
  - SENTINEL_SET_ADMIN
  - [SENTINEL_SET_CONFIG, [sentinel-user, '""', cistern-admin], [sentinel-pass, (hidden), (hidden)]]
  - SENTINEL_RESTRICT_CLIENTS
phases: [change, rotate, finish]
