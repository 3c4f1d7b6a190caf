unknown: {keys: 40, bytes: 4000, without_ttl: 3, biggest: [{key: 'a:1', bytes: 100}], patterns: [{pattern: 'a:<n>', keys: 40}]}
advice: [unknown]
evidence:
  - [40, 3.8 %, 3.9 KiB, 3]
  - [40, 'a:<n>']
