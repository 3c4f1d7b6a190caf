---
# What is derived for a Sentinel that speaks TLS, which it does to all that it watches or to none of them: the deployments of one
# have the same CA.

__redis_sentinel_speaks_tls: "{{ __redis_sentinel_deployments[0].tls in ['linked', 'required'] }}"
__redis_sentinel_with_tls: "{{ __redis_sentinel_deployments | rejectattr('tls', 'equalto', 'off') | list }}"
# it asks clients for a certificate when all that it watches do
__redis_sentinel_demands: "{{ __redis_sentinel_with_tls | map(attribute='clients') | unique | list }}"
__redis_sentinel_clients: "{{ __redis_sentinel_demands[0] if __redis_sentinel_demands | length == 1 else 'optional' }}"
__redis_sentinel_client_why: "{{ __redis_sentinel_last.sentinel.client_certificate | default('') if __redis_sentinel_is_certified else '' }}"
# as __redis_trusts
__redis_sentinel_trusts: "{{ __redis_sentinel_last.sentinel.trusts | default(true) or not __redis_sentinel_is_certified }}"
# its certificate is there a step before, so that nobody waits for it when all of them change
__redis_sentinel_is_certified: "{{ __redis_sentinel_with_tls != [] }}"
# protocols and ciphers are those of all that it watches, or where these differ the usual ones
__redis_sentinel_tls_shared: "{{ __redis_sentinel_with_tls | map(attribute='tls_settings') | unique | list }}"
__redis_sentinel_tls_settings: >-
  {{ {'tls-port': redis_sentinel_tls_port, 'tls-replication': true, 'tls-auth-clients': __redis_sentinel_clients,
      'tls-cert-file': __redis_sentinel_certificate.certificate, 'tls-key-file': __redis_sentinel_certificate.key,
      'tls-ca-cert-file': __redis_sentinel_certificate.ca, 'tls-protocols': 'TLSv1.2 TLSv1.3'}
     | combine(__redis_sentinel_tls_shared[0] if __redis_sentinel_tls_shared | length == 1 else {}) }}

# -- a host of redis_sentinel has none of the variables of a deployment
__redis_sentinel_first: "{{ hostvars[__redis_sentinel_with_tls[0].nodes[0].host] }}"
__redis_sentinel_authority:
  dir: >-
    {{ __redis_sentinel_first.redis_ca_dir
       | default(__redis_sentinel_first.inventory_dir | cistern.core.default_ca_dir('redis', __redis_sentinel_with_tls[0].name)) }}
  passphrase: "{{ __redis_sentinel_first.redis_ca_passphrase | default('') }}"
  host: "{{ inventory_hostname }}"
  name: "CA of the Redis deployment {{ __redis_sentinel_with_tls[0].name }}"
__redis_sentinel_certificate: >-
  {{ __redis_sentinel_authority
     | cistern.core.redis_certificate(__redis_sentinel_with_tls[0].name, 'sentinel', __redis_sentinel_names,
                                      rotate=redis_rotate_certificates | default('') in __redis_sentinel_here.deployments,
                                      signed=__redis_sentinel_signed, clients=__redis_sentinel_clients) }}
__redis_sentinel_names: >-
  {{ ([redis_address] + (redis_sentinel_bind | map('regex_replace', '^-', '') | reject('in', ['*', '::*', '0.0.0.0', '::']))
      + ['127.0.0.1', '::1', 'localhost'] + redis_certificate_names) | unique }}
__redis_sentinel_certificate_why: "{{ __redis_sentinel_last.sentinel.certificate | default('') if __redis_sentinel_is_certified else '' }}"
__redis_sentinel_signed: "{{ __certificates_signed.certificate | default('') if __redis_sentinel_certificate_why != '' else '' }}"
__redis_sentinel_tls_files: >-
  {{ __redis_sentinel_with_tls | map('cistern.core.redis_tls_files', __redis_sentinel_authority, __redis_sentinel_speaks_tls) | flatten }}
