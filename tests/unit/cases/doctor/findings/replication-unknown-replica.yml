fires:
  have:
    redis1:
      redis:
        info:
          slave2: ip=192.0.2.99,port=6379,state=online,offset=5000,lag=0
        later:
          slave2: ip=192.0.2.99,port=6379,state=online,offset=5000,lag=0
  findings:
    - redis1 REPLICATION_UNKNOWN_REPLICA
  finding:
    evidence: [192.0.2.99 6379]
    fix: redis-cli --askpass info replication
quiet:
  have:
    redis1:
      redis:
        info:
          slave1: ip=192.0.2.13,port=6379,state=wait_bgsave,offset=0,lag=0
        later:
          slave1: ip=192.0.2.13,port=6379,state=wait_bgsave,offset=0,lag=0
