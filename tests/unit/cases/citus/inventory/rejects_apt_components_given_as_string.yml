common: {citus_apt_repository: {uri: 'http://y', suite: noble, components: main, key: k}}
hosts: {c: }
errors:
  - [VAR_WRONG_TYPE, citus_apt_repository, components, '[c]']
