hosts: {a: {says: {redis_config: {maxmemory: 1gb, save: [], appendonly: true}, redis_group_config: {timeout: null}}}}
