want: {conf: {content: y}}
have: {running: {standby: true}}
refused:
  - [CITUS_SERVER_IS_STANDBY, citus]
