common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
