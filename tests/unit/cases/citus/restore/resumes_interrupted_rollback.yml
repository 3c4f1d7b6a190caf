have: {journals: {db2: {state: replaced, point: former}}}
steps: {db1: former data, db2: former data, db3: former data}
