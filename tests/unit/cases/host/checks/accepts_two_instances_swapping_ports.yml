redis:
  a: &a
    machine: m
    says: {redis_port: 6380}
    found:
      listeners:
        - {port: 6380, process: {unit: redis-server@b.service}}
        - {port: 6379, process: {unit: redis-server.service}}
  b:
    machine: m
    says: {redis_instance: b, redis_deployment: b, redis_port: 6379}
    found: {listeners: [{process: {unit: redis-server.service}}]}
