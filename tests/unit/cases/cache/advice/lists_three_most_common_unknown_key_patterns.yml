unknown:
  keys: 40
  bytes: 4000
  biggest: [{key: 'a:1', bytes: 100}]
  patterns: [{pattern: 'a:<n>', keys: 20}, {pattern: 'b:<n>', keys: 10}, {pattern: 'c:<n>', keys: 9}, {pattern: 'd:<n>', keys: 1}]
advice: [unknown]
evidence:
  - [40, 3.8 %, 3.9 KiB, 0]
  - [20, 'a:<n>']
  - [10, 'b:<n>']
  - [9, 'c:<n>']
