want: {countries: {type: local}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, local], SELECT undistribute_table('public.countries')]
