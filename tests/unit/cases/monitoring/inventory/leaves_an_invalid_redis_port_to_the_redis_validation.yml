hosts: {sessions1: {values: {redis_port: 70000}}}
errors: []
