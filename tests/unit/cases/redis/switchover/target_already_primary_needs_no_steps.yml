want: {target: r1}
steps: []
