# An operator may have balanced the slots by memory usage.
servers:
  r1: {slots: [0-99]}
  r2: {slots: [100-10922]}
steps: []
