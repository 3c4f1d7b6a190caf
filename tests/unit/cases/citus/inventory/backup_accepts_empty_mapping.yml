hosts: {a: {says: {citus_backup: {}}}}
