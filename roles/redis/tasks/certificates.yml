---
# Included where a server or a Sentinel is due a certificate: why, of which CA, for which names and deployments, its vars say
# (__redis_issued). Or where the machine trusts others than it should, and nothing answers.
# The module that converges it puts the certificate in place.

- name: Certificates | Make the CA of the deployment
  ansible.builtin.include_role:
    name: certificates
    tasks_from: authority
    rolespec_validate: false
    apply:
      become: false
      delegate_to: localhost
      # hosts of one deployment find it made
      throttle: 1
  vars:
    certificates_authority: "{{ __redis_issued.authority }}"
  when: not (__redis_issued.authority.dir ~ '/ca.crt') is file and not ansible_check_mode

# one that joins asks the others who is primary before it starts
- name: Certificates | Trust the deployment
  cistern.core.managed_files:
    files: "{{ __redis_issued.of | map('cistern.core.redis_tls_files', __redis_issued.authority) | flatten }}"
  when: not ansible_check_mode

- name: Certificates | Take the key of a certificate that comes from somebody else
  ansible.builtin.include_role:
    name: certificates
    tasks_from: issued
    rolespec_validate: false
  vars:
    certificates_authority: "{{ __redis_issued.authority }}"
    certificates_server: "{{ dict(__redis_issued.server, owner='redis') }}"
  when: __redis_issued.why != '' and __redis_issued.server.issued and not ansible_check_mode

# the register of what was signed is that of the server, which comes last
- name: Certificates | Give the programs of the machine one to show
  ansible.builtin.include_role:
    name: certificates
    tasks_from: client
    rolespec_validate: false
  vars:
    certificates_authority: "{{ __redis_issued.authority }}"
    certificates_server: "{{ __redis_shown_by_programs }}"
  when: __redis_issued.client != '' and not ansible_check_mode

- name: Certificates | Issue the certificate
  ansible.builtin.include_role:
    name: certificates
    tasks_from: certificate
    rolespec_validate: false
  vars:
    certificates_authority: "{{ __redis_issued.authority }}"
    certificates_server: "{{ dict(__redis_issued.server, owner='redis', common_name=inventory_hostname[:64], days=redis_certificate_days) }}"
  when: __redis_issued.why != '' and not __redis_issued.server.issued and not ansible_check_mode
