versions: ['7.0']
config: {user: app on +config -config|get}
errors: []
