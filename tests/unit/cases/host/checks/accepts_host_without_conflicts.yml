redis:
  a: {found: {own: [10.0.0.5]}}
