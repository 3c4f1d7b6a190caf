---
DOCUMENTATION:
  name: app_env_file
  short_description: The .env of an application host
  description:
    - What the application has to know of the deployment that it uses, of the database, its own keys laid over the
      baseline, and the times to live of the cache.
    - Fails where P(cistern.core.app_env_errors#filter) returns an error.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: hostvars, deployments, baseline, cluster, policies
  options:
    _input:
      description: The host of the application.
      type: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    deployments:
      description: Those of M(cistern.core.redis_check); empty where there is no Redis.
      type: dict
      required: true
    baseline:
      description: The keys that every application has, with their values.
      type: dict
      required: true
    cluster:
      description: What M(cistern.core.citus_check) returns, where there is a Citus.
      type: dict
    policies:
      description: The policies of M(cistern.core.cache_check).
      type: dict
EXAMPLES: |
  - name: Show the file
    ansible.builtin.debug:
      msg: "{{ 'app1' | cistern.core.app_env_file(said, deployments, {'CACHE_ENABLED': true}) }}"
    vars:
      said:
        app1: {app_env_path: /srv/app/.env, app_env: {LOG_LEVEL: info}}
        cache1: {redis_password: example}
      deployments:
        cache:
          mode: replication
          initial_primary: cache1
          nodes:
            - {host: cache1, address: 192.0.2.11, port: 6379}
            - {host: cache2, address: 192.0.2.12, port: 6379}
RETURN:
  _value:
    description:
      - Its C(path), C(owner) and C(group), its C(values) by key, C(notes) for its head, and C(ca), where the CA
        of the database has to lie.
      - C(policy) is the file with the key families of the cache, C(path) and C(content); empty where there are none.
    type: dict
    sample:
      path: /srv/app/.env
      owner: root
      group: root
      values:
        REDIS_URL: redis://192.0.2.11:6379/0
        REDIS_PASSWORD: example
        REDIS_REPLICAS: 192.0.2.12:6379
        CACHE_ENABLED: true
        LOG_LEVEL: info
      notes:
        - REDIS_URL names cache1, the primary of the inventory. After a switchover, write this file again with
        - 'app_env_primary. With redis_mode: sentinel the application finds the primary itself.'
      ca: ''
      policy: {}
