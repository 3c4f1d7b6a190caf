# A run was interrupted after the first phase.
state:
  default: {passwords: [0ld, d0c04f4b1951e4aeaaec8223ed2039e542f3aae805a6fa7f6d794e5afff5d272]}
  are_users_saved: false
  options: {sentinel-pass: old}
steps:
  - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]
  - [SENTINEL_SET_CONFIG, [sentinel-pass, (hidden), (hidden)]]
  - SENTINEL_REMOVE_OLD_PASSWORDS
phases: [change, rotate, finish]
