have: {job: {id: 7, state: running}}
steps: []
