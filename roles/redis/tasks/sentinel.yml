---
# The Sentinel of a machine: installed, converged while it runs, proven. It goes by what tasks/observe.yml found (__redis_check,
# __redis_due), and leaves hosts alone that run no Sentinel. What a name means is in vars/main/sentinel.yml.

# included, so that a host without a Sentinel skips one task and not each
- name: Configure the Sentinel, and prove that it runs so
  ansible.builtin.include_tasks: sentinel_converge.yml
  when:
    - inventory_hostname in __redis_due.due.sentinels
    - __redis_sentinel_here.deployments is not subset(__redis_halted_deployments)
  # what it includes has tags of its own
  tags: [always]
