# Only values that no supported version accepts are rejected.
versions: [null]
config: {set-max-listpack-value: 64, gopher-enabled: false, primaryauth: secret, loglevel: nothing, maxmemory: x}
errors:
  - [VAR_INVALID_SIZE, maxmemory, 256mb, x]
