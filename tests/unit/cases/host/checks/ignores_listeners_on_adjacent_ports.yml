redis:
  a: {found: {listeners: [{port: 6380, process: {unit: x.service}}, {port: 6378, process: {unit: x.service}}]}}
