redis:
  a:
    says: {redis_group_config: {tls-port: 6390}}
    found: {listeners: [{port: 6390, process: {unit: stunnel4.service, program: /usr/bin/stunnel4}}]}
errors:
  - [HOST_PORT_IN_USE, tls-port, redis_group_config, 6390, a, stunnel4.service, /usr/bin/stunnel4,
     systemctl disable --now stunnel4.service]
