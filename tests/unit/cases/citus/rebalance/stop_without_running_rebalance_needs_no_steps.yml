want: {stop: true}
steps: []
