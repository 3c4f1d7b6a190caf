want: {nodes: {w3: {state: absent}}}
have: {local: {name: localhost, ok: false, message: no password supplied}}
refused:
  - [CITUS_LOCAL_HOSTNAME_UNREACHABLE, localhost, no password supplied, citus.local_hostname]
