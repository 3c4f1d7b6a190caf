spec: {default_user: false}
state: {default_user_clients: [10.0.0.9]}
refused: [ACL_DEFAULT_USER_IN_USE, 10.0.0.9]
