redis:
  a: {says: {redis_bind: ['::1']}, found: {listeners: [{address: 0.0.0.0, process: {unit: x.service}}]}}
  b: {says: {redis_bind: ['::1']}, found: {listeners: [{address: '::', process: {unit: x.service, program: /x}}]}}
  c: {says: {redis_bind: [a.net, '::1']}, found: {listeners: [{address: '*', process: {unit: x.service, program: /x}}]}}
  d: {says: {redis_bind: ['-::*']}, found: {listeners: [{address: '::1', process: {unit: x.service, program: /x}}]}}
  e: {says: {redis_bind: ['::*']}, found: {listeners: [{address: 10.0.0.1, process: {unit: x.service, program: /x}}]}}
errors:
  - [HOST_PORT_IN_USE, redis_port, 6379, b, x.service, /x, systemctl disable --now x.service]
  - [HOST_PORT_IN_USE, redis_port, 6379, c, x.service, /x, systemctl disable --now x.service]
  - [HOST_PORT_IN_USE, redis_port, 6379, d, x.service, /x, systemctl disable --now x.service]
