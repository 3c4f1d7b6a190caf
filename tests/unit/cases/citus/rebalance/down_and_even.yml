# without it nobody knows whether there is something to move
have: {answers: {w1: {ok: false, message: timed out}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w1, timed out]
