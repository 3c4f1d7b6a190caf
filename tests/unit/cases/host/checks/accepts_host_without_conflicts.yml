redis:
  a: {found: {local_addresses: [10.0.0.5]}}
