hosts:
  c:
    says:
      citus_ca_dir: ''
      citus_certificate_names: ['*.example.org', '2001:db8::1', 192.0.2.7, db1, dätenbank.example.org, a b, '', 'x"y', a..b, 192.0.2.256, 'cafe:1', null]
errors:
  - [VAR_INVALID_FORMAT, citus_ca_dir, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, dätenbank.example.org, xn--dtenbank-0za.example.org, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, a b, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, '''''', '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, x"y, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, a..b, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, 192.0.2.256, '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, 'cafe:1', '[c]']
  - [VAR_INVALID_ADDRESS, citus_certificate_names, None, '[c]']
