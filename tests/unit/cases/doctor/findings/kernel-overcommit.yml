fires:
  have:
    redis1:
      machine:
        kernel:
          vm.overcommit_memory: '0'
  findings:
    - redis1 KERNEL_OVERCOMMIT
  finding:
    message: [vm.overcommit_memory, 0]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1
# The setting only matters on hosts with Redis.
quiet:
  have:
    watch1:
      machine:
        kernel:
          vm.overcommit_memory: '0'
