redis:
  a:
    found:
      listeners: [{process: {unit: redis-server.service}}]
      servers: [{unit: redis-server.service, directory: /var/lib/redis}]
