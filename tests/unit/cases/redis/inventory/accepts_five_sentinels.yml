common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
sentinel_hosts: {a: null, b: null, c: null, d: {machine: 10.0.0.4}, e: {machine: 10.0.0.5}}
