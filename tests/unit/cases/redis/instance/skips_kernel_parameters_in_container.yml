state: {kernel: {vm.overcommit_memory: '0'}, is_container: true}
steps: []
