common: {redis_mode: replication}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2, says: {redis_backup: {}}}}
