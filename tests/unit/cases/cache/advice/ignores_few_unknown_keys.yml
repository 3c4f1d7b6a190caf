unknown: {keys: 5, bytes: 500, biggest: [{key: 'a:1', bytes: 100}], patterns: [{pattern: 'a:<n>', keys: 5}]}
advice: []
