redis:
  a: {found: {servers: [{unit: s.service, is_sentinel: true, folder: /var/lib/redis}]}}
