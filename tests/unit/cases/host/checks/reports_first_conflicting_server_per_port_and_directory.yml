redis:
  a:
    found:
      listeners:
        - {address: 127.0.0.1, process: {unit: one.service, program: /one}}
        - {address: 127.0.0.1, process: {unit: two.service, program: /two}}
  b:
    found:
      servers:
        - {pid: 8, unit: one.service, program: /one, directory: /var/lib/redis}
        - {pid: 9, unit: two.service, program: /two, directory: /var/lib/redis}
  c:
    found:
      listeners: [{port: 6390, process: {pid: 8, unit: one.service, program: /one}}]
      servers: [{pid: 8, unit: one.service, program: /one, directory: /var/lib/redis}]
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, one.service, /one, systemctl disable --now one.service]
  - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, b, one.service, /one, systemctl disable --now one.service]
  - [HOST_DIRECTORY_IN_USE, redis_data_dir, /var/lib/redis, c, one.service, /one, systemctl disable --now one.service]
