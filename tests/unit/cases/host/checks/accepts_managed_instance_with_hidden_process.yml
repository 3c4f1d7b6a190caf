redis:
  a: {found: {listeners: [{suspects: [redis-server.service]}]}}
