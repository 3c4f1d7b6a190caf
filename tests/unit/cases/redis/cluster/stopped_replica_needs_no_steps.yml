# It resumes replication when it starts again.
servers:
  r4: {up: false}
steps: []
