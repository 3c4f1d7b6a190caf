fires:
  have:
    redis1:
      machine:
        kernel:
          transparent_hugepage: always
  findings:
    - redis1 KERNEL_HUGEPAGES
  finding:
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1
quiet:
  have:
    redis1:
      machine:
        kernel:
          transparent_hugepage: never
