have: {uneven: 4}
steps: []
