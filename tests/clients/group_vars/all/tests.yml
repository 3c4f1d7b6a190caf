# Caching bytecode saves a third of each task's CPU time on the hosts; see lab/bytecode.py.
lab_keeps_bytecode: true
