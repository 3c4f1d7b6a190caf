versions: ['7.4', '8.0', valkey 8.0]
config: {maxmemory-samples: 65}
errors:
  - [VAR_OUT_OF_RANGE, maxmemory-samples, [1, 64, 65]]
