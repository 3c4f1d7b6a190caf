want: {cities: {type: reference}, regions: {type: reference}}
have: {cities: {columns: {code: text}}, regions: {columns: {code: text}}}
fresh: [cities, regions]
keys: [[cities, [code], regions, [code]]]
steps:
  - [CITUS_TABLE_MAKE_REFERENCE, regions]
  - [CITUS_TABLE_MAKE_REFERENCE, cities]
