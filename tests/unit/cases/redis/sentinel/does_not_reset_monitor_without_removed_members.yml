want: {forget: true}
steps: []
