state:
  wanted: {appendonly: 'yes', appenddirname: other}
  on_disk: {appendonly: 'yes'}
  running: {appendonly: 'yes', appenddirname: appendonlydir}
  keys: 5
  databases: [0]
refused: [REDIS_DATA_PATH_CHANGED, [appenddirname, other, appendonlydir]]
