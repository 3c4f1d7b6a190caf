want: {conf: {content: y}}
have: {running: {is_standby: true}}
refused:
  - [CITUS_SERVER_IS_STANDBY, citus]
