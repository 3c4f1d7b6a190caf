# systemd holds the port for a socket-activated service.
redis:
  a: {found: {listeners: [{port: 6379, process: {pid: 1, unit: proxy.socket, program: /usr/lib/systemd/systemd}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, a, proxy.socket, /usr/lib/systemd/systemd, systemctl disable --now proxy.socket]
