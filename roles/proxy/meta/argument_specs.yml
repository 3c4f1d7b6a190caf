---
# The other roles call these entry points, and set __proxy_service to redis or citus. Operators do not.
argument_specs:
  apply:
    short_description: Install, configure or remove a proxy on an application host
    options: {}
  follow:
    short_description: Update the installed proxies from a play that has changed their servers
    options: {}
  guard:
    short_description: Refuse a change that an installed proxy outside --limit would not follow
    options: {}
