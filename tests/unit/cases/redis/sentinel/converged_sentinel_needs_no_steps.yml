steps: []
observed: []
