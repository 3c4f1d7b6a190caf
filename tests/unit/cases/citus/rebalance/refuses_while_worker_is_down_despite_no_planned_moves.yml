# The moves cannot be computed without all workers.
have: {answers: {w1: {ok: false, message: timed out}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w1, timed out]
