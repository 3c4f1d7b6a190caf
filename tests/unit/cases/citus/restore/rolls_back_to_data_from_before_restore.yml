want: {to: previous}
have: {points: {noon: gone, evening: gone}}
steps: {db1: former data, db2: former data, db3: former data}
