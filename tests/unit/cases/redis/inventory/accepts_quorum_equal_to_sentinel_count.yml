common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_quorum: 3}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
