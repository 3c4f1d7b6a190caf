# All members have forgotten r7.
want: {leaving: [r7]}
servers:
  r1: {knows: [r2, r3, r4, r5, r6]}
  r2: {knows: [r1, r3, r4, r5, r6]}
  r3: {knows: [r1, r2, r4, r5, r6]}
  r4: {knows: [r1, r2, r3, r5, r6]}
  r5: {knows: [r1, r2, r3, r4, r6]}
  r6: {knows: [r1, r2, r3, r4, r5]}
  r7: {keys: {100: [a]}}
steps: []
