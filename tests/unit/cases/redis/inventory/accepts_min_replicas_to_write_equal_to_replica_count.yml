common: {redis_mode: replication, redis_group_config: {min-replicas-to-write: 2}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
