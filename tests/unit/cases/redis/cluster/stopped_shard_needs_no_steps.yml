# Its nodes still own their slots when they are started again.
servers:
  r1: {up: false}
  r4: {up: false}
steps: []
