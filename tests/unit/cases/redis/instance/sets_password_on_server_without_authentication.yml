state: {open_addresses: [127.0.0.1]}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
