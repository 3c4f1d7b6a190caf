# Module directives are not validated when a module is loaded.
versions: ['7.0', '8.0']
config: {loadmodule: /usr/lib/redis/search.so THREADS 4, search.threads: 4}
errors: []
