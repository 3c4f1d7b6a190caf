---
# What is derived for TLS. How far a run introduces it into a deployment, the check says (plugin_utils/redis/tls.py).

__redis_speaks_tls: "{{ __redis_deployment.tls != 'off' }}"
__redis_links_by_tls: "{{ __redis_deployment.tls in ['linked', 'required'] }}"
# where the toolkit and the programs of the machine reach the instance
__redis_own_port: "{{ redis_tls_port | int if __redis_links_by_tls else redis_port | int }}"

# what the package opens that has come for a first start
__redis_opened_by_tls: "{{ __redis_facts | cistern.core.redis_opened_by_tls }}"

# -- settings: what the inventory may lay something over, and what only the toolkit may say
__redis_tls_baseline: >-
  {{ {'tls-protocols': 'TLSv1.2 TLSv1.3'}
     | combine({'cluster-port': redis_port | int + 10000} if __redis_mode.has_slots else {}) if __redis_speaks_tls else {} }}
__redis_tls_settings: >-
  {{ {'tls-port': redis_tls_port, 'tls-cert-file': __redis_certificate.certificate, 'tls-key-file': __redis_certificate.key,
      'tls-ca-cert-file': __redis_certificate.ca, 'tls-auth-clients': __redis_deployment.clients}
     | combine({'tls-auth-clients-user': 'CN'} if redis_tls_clients == 'certificate' else {},
               {'tls-replication': true} if __redis_links_by_tls and __redis_is_linked else {},
               {'tls-cluster': true} if __redis_links_by_tls and __redis_mode.has_slots else {})
     if __redis_speaks_tls else {} }}

# -- the CA on the controller, and the certificate of the server, whose key is made on the host and stays there
__redis_authority:
  dir: "{{ redis_ca_dir }}"
  passphrase: "{{ redis_ca_passphrase }}"
  host: "{{ inventory_hostname }}"
  name: "CA of the Redis deployment {{ redis_deployment }}"
__redis_certificate: >-
  {{ __redis_authority | cistern.core.redis_certificate(redis_deployment, __redis_name, __redis_certificate_names,
                                                        rotate=__redis_rotates_certificates, signed=__redis_signed,
                                                        clients=__redis_deployment.clients) }}
__redis_certificate_names: >-
  {{ ([redis_address] + (redis_bind | map('regex_replace', '^-', '') | reject('in', ['*', '::*', '0.0.0.0', '::']))
      + ['127.0.0.1', '::1', 'localhost'] + redis_certificate_names) | unique }}
__redis_rotates_certificates: "{{ redis_rotate_certificates | default('') == redis_deployment }}"
__redis_signed: "{{ __certificates_signed.certificate | default('') if __redis_certificate_why != '' else '' }}"
# files that each machine of the deployment has; without TLS, nobody may take a port for one that speaks it
__redis_tls_files: >-
  {{ __redis_deployment | cistern.core.redis_tls_files(__redis_authority) if __redis_speaks_tls
     else [dict(__redis_tls_endpoints, absent=true)] }}
__redis_tls_endpoints: {path: "/etc/ssl/cistern-redis/{{ redis_deployment }}/endpoints", owner: root, group: root, mode: '0644'}

# what the programs of the machine show to the server, where it asks for a certificate; instances of a deployment there share it
__redis_client_why: >-
  {{ (__redis_observed.instance | default({})).client_certificate | default('') if __redis_speaks_tls and __redis_machine.is_first else '' }}
__redis_shown_by_programs: >-
  {{ __redis_issued.server.client
     | combine({'owner': 'root', 'common_name': ('programs of ' ~ inventory_hostname)[:64], 'names': [], 'days': redis_certificate_days}) }}
__redis_client_key: "{{ (__redis_certificate.client or {}).key | default('') if __redis_speaks_tls else '' }}"
# false where nothing answers, and the file of whom the machine trusts is another: that may be why
__redis_trusts: "{{ (__redis_observed.instance | default({})).trusts | default(true) or not __redis_speaks_tls }}"
# why the server gets a new one in this run, '' where it does not
__redis_certificate_why: "{{ (__redis_observed.instance | default({})).certificate | default('') if __redis_speaks_tls else '' }}"
