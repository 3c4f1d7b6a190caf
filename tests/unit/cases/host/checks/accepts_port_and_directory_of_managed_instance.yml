redis:
  a:
    found:
      listeners: [{process: {unit: redis-server.service}}]
      servers: [{unit: redis-server.service, folder: /var/lib/redis}]
