---
# Writes redis.conf and the systemd drop-ins; ../README.md lists all files.
# Unlike `template` with a handler, the module applies settings with CONFIG SET and rolls back a configuration that fails.
# It starts a stopped server. A running server that needs a restart gets it in rolling_restart.yml.

- name: Render redis.conf.j2 and apply it to the server
  cistern.core.redis_config:
    phase: change
    template: etc/redis/redis.conf.j2  # to use your own, set redis_conf_template
    instance: "{{ __redis_instance }}"
  register: __redis_configured
  when:
    - inventory_hostname in __redis_plan.selected.instances
    - __redis_rollout.configures
