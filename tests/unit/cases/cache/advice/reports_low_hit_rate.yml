instance: {interval: {hits: 600, misses: 900, hit_rate: 0.4, expired: 800}}
advice: [misses]
evidence:
  - [40.0 %, '1,500', 10.0 s]
  - [800]
