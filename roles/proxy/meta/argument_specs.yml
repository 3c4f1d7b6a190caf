---
# The other roles call these entry points, and set __proxy_service to redis or citus. Operators do not.
argument_specs:
  apply:
    short_description: Install, configure or remove a proxy on an application host
    description:
      - Installs the distribution's HAProxy, and runs it as C(cistern-redis-proxy.service) or C(cistern-citus-proxy.service).
    options: {}
  follow:
    short_description: Update the installed proxies from a play that has changed their servers
    description:
      - Delegates to the application hosts, and fails if one of them is unreachable.
    options: {}
  guard:
    short_description: Refuse a change that an installed proxy outside --limit would not follow
    description:
      - Reads the configuration of the excluded proxies by delegation, and changes nothing.
    options: {}
