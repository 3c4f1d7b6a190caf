redis:
  a: {found: {servers: [{unit: s.service, is_sentinel: true, directory: /var/lib/redis}]}}
