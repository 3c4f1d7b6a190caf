# The table becomes a Citus-managed local table, so that the foreign key is enforced.
want: {languages: {type: reference}}
have: {languages: {columns: {code: text}}}
fresh: [languages]
keys: [[settings, [key], languages, [code]]]
steps:
  - [CITUS_TABLE_MAKE_REFERENCE, languages]
settings: {enable_local_reference_table_foreign_keys: ["on"]}
