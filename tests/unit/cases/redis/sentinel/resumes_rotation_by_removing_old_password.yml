# A run was interrupted before the last phase.
state:
  default: {passwords: [d0c04f4b1951e4aeaaec8223ed2039e542f3aae805a6fa7f6d794e5afff5d272, 0ld]}
steps:
  - SENTINEL_REMOVE_OLD_PASSWORDS
phases: [finish]
