have: {kernel: {vm.overcommit_memory: '0'}, container: true}
steps: []
