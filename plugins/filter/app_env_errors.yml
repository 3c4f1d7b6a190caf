---
DOCUMENTATION:
  name: app_env_errors
  short_description: What is wrong with the variables of application hosts
  description:
    - Each error is a sentence with the hosts that it is about; without one the C(.env) can be written.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: hostvars, deployments, baseline, cluster, policies
  options:
    _input:
      description: The hosts of the application.
      type: list
      elements: str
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
  - name: Show what is wrong
    ansible.builtin.debug:
      msg: "{{ ['app1'] | cistern.core.app_env_errors(said, deployments, {'CACHE_ENABLED': true}) }}"
    vars:
      said:
        app1: {app_env_path: srv/.env, app_env: {LOG_LEVEL: info}}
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
    description: The errors; empty where there is none.
    type: list
    elements: str
    sample:
      - '[VAR_INVALID_FORMAT] app_env_path: must be the absolute path of a file, such as /srv/app/.env [app1]'
