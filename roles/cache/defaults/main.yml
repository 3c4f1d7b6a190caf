---
# Documented in meta/argument_specs.yml.
cache_families: {}
cache_ttls: {}
cache_events: {}

# -- warming
cache_warm_database: {}
cache_warm_password: ''
cache_warm_rate: 20000
cache_warm_maxmemory_ratio: 0.9
cache_warm_timeout: 3600
cache_warm_query_timeout: 300

# -- key family metrics, exported if monitoring is enabled
cache_metrics_interval: 15min
cache_metrics_rate: 5000
