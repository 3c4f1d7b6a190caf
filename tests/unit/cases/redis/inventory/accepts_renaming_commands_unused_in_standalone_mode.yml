hosts: {a: {says: {redis_config: {rename-command: ['SLAVEOF ""', 'FLUSHALL CONFIGURED']}}}}
