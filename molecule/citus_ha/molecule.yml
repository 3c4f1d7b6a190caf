# Citus with Patroni and etcd on Debian 13 and PostgreSQL 17: conversion, failover, maintenance, S3 backups and replacing a dead machine.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  # No final check: the last tests replace a host of the inventory, and check the result themselves.
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - verify
    - side_effect ../shared/scenario_tests.yml
    - destroy
