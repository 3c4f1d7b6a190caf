# A setting without a source is the server's default.
have: {running: {settings: {work_mem: {sourcefile: null}}}}
steps: []
