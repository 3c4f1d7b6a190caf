fresh: [countries, users, unread]
keys: [[settings, [key], countries, [code]]]
refused:
  - [CITUS_FK_LOCAL_TO_REFERENCE, settings, countries, settings_countries_fkey]
