servers:
  r1: {epoch: 7}
  r2: {epoch: 7}
  r3: {epoch: 7}
steps: []
