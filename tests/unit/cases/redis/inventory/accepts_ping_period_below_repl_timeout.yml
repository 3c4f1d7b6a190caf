common: {redis_mode: replication, redis_group_config: {repl-ping-replica-period: 59}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
