deployment: {}
steps: []
