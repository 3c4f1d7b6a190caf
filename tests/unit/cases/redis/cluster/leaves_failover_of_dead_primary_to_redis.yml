# The cluster promotes r4 automatically.
servers:
  r1: {up: false}
steps: []
