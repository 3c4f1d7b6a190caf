redis:
  a:
    says: {redis_bind: [127.0.0.1, '-::1']}
    found: {listeners: [{address: 10.0.0.5, process: {unit: x.service}}, {address: '::2', process: {unit: x.service}}]}
