# mTLS, ACL users, the firewall and certificate changes for Redis, and link attacks on root by the Redis and Citus service users.
scenario:
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
