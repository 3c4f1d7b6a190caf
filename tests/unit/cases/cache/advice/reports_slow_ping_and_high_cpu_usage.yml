instance: {latency: {ping_usec: 5000}, interval: {cpu_ratio: 0.93}}
advice: [slow]
evidence:
  - [5.0 ms]
  - [93.0 %]
