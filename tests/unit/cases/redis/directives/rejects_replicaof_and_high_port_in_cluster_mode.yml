versions: ['7.0', '8.0', null]
config: {cluster-enabled: true, replicaof: 10.0.0.1 6379, port: 60000}
errors:
  - [CLUSTER_BUS_PORT_INVALID, port, 55535, cluster-port, 10000]
  - [REDIS_DIRECTIVE_CONFLICT, replicaof, cluster-enabled]
