common: {citus_version: '13.0.5'}
hosts: {c: {says: {citus_config: {citus.gone_setting: 1}}}}
