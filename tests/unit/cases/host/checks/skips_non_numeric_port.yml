# Inventory validation rejects the value, so no conflict is reported here.
redis:
  a: {says: {redis_port: many}, found: {listeners: [{port: 1, process: {unit: x.service}}]}}
