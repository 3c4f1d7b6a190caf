have: {passwords: [0ld], passwords_on_disk: [0ld], own: {sentinel-pass: old}}
steps:
  - SENTINEL_ADD_PASSWORD
  - [SENTINEL_SET_CONFIG, [sentinel-pass, (hidden), (hidden)]]
  - SENTINEL_REMOVE_OLD_PASSWORDS
phases: [change, rotate, finish]
observed: []
