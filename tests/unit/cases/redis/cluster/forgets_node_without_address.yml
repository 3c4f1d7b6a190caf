# Its address now belongs to another machine.
servers:
  r7: {host: '', up: false, of: r1}
steps:
  - [CLUSTER_FORGET_NODE, r7]
