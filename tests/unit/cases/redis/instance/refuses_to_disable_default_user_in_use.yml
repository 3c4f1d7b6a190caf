want: {default_user: false}
have: {by_default: [10.0.0.9]}
refused: [ACL_DEFAULT_USER_IN_USE, 10.0.0.9]
