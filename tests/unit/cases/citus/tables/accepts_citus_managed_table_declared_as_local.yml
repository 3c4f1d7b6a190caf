# Citus manages a local table that has a foreign key to a reference table.
have: {settings: {managed: true, colocation: 0}}
steps: []
