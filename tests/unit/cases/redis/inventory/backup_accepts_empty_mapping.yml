hosts: {a: {says: {redis_backup: {}}}}
