want: {countries: {type: local}}
fresh: [countries, users, unread]
refused:
  - [CITUS_FK_DISTRIBUTED_TO_LOCAL, users, countries, users_countries_fkey]
