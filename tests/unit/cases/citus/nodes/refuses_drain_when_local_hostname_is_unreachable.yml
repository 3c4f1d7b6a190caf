want: {nodes: {w3: {state: absent}}}
have: {local_hostname: localhost, local_probe: {reachable: false, error: no password supplied}}
refused:
  - [CITUS_LOCAL_HOSTNAME_UNREACHABLE, localhost, no password supplied, citus.local_hostname]
