hosts: {c: {says: {citus_password: "two lines of\nsome length"}}}
errors:
  - [VAR_LINE_BREAK, citus_password, '[c]']
