want: {countries: {type: distributed, column: code}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, distributed], SELECT undistribute_table('public.countries')]
