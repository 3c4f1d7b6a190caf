versions: ['6.0', '6.2', '7.0']
config: {user: app on -config +config|get}
errors: []
