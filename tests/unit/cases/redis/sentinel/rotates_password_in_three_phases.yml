state: {default: {passwords: [0ld]}, admin: {passwords: [0ld]}, options: {sentinel-pass: old}}
steps:
  - SENTINEL_SET_ADMIN
  - SENTINEL_ADD_PASSWORD
  - [SENTINEL_SET_CONFIG, [sentinel-pass, (hidden), (hidden)]]
  - SENTINEL_REMOVE_OLD_PASSWORDS
  - SENTINEL_REMOVE_OLD_ADMIN_PASSWORDS
phases: [change, rotate, finish]
observed: []
