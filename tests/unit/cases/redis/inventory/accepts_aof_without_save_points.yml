common: {redis_mode: replication, redis_group_config: {save: [], appendonly: true}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
