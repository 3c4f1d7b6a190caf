instance: {hits: 1000, misses: 9000, hit_rate: 0.1, evicted: 12}
advice: [misses]
evidence:
  - [10.0 %, '10,000']
  - [12]
