# Citus manages a local table that has a foreign key to a reference table.
have: {settings: {is_managed_local: true, colocation: 0}}
steps: []
