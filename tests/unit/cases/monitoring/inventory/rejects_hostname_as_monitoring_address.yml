hosts: {watch1: {fallback: watch1.example.com}}
errors:
  - [VAR_INVALID_ADDRESS, monitoring_address, watch1.example.com, '[watch1]']
