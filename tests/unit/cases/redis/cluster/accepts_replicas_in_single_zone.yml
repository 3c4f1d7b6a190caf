servers:
  r1: {zone: a}
  r2: {zone: a}
  r3: {zone: a}
  r4: {zone: a}
  r5: {zone: a}
  r6: {zone: a}
steps: []
