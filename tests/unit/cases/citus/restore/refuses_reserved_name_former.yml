want: {to: former}
refused:
  - [VAR_INVALID_CHOICE, citus_restore_to, former, previous]
