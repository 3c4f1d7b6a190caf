# The variable can stay in the inventory while packages come from another source.
common: {postgresql_package_source: pgdg, postgresql_apt_repository: {uri: 'http://x'}}
hosts: {c: }
