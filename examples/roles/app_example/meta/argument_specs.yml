---
argument_specs:
  main:
    short_description: Deploy the example application
    description:
      - Runs C(examples/chat) on each host in the group C(app), as the owner of the .env file. The C(app_env) role writes that file, so its
        variables also apply.
      - C(examples/app.yml) applies this role. Provision Redis and Citus first.
    options:
      app_example:
        description: Whether the hosts in the group C(app) run the example. If false, C(examples/app.yml) changes no host.
        type: bool
        default: false
      app_example_port:
        description: The HTTP port. The application listens on all addresses of the host.
        type: int
        default: 8000
