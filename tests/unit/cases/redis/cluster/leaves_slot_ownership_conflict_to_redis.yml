# The nodes converge on the owner with the higher epoch.
servers:
  r1: {epoch: 9, slots: [0-6000]}
steps: []
