# A third of what each task of the tests costs their hosts; see lab/bytecode.py.
lab_keeps_bytecode: true
