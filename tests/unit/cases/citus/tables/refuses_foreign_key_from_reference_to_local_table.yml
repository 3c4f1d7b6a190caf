fresh: [countries, users, unread]
keys: [[countries, [code], settings, [key]]]
refused:
  - [CITUS_FK_REFERENCE_TO_LOCAL, countries, settings, countries_settings_fkey]
