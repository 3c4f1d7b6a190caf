have: {blocked_paths: [/srv/exports]}
steps:
  - [CITUS_RESTART_PENDING, /srv/exports]
