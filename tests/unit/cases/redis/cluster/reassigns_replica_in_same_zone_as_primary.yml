servers:
  r1: {zone: a}
  r2: {zone: b}
  r3: {zone: c}
  r4: {zone: a, machine: m4}
  r5: {zone: c, machine: m5}
  r6: {zone: b, machine: m6}
steps:
  - [CLUSTER_REPLICATE, [r4, r3]]
  - [CLUSTER_REPLICATE, [r6, r1]]
