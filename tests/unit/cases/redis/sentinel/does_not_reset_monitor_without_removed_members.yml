spec: {phase: forget}
steps: []
