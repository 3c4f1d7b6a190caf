---
# The server of a node: its files, its database, and what the modules are told of it.

# -- files of the node, each from the template of the same path below templates/
__citus_unit: "postgresql@{{ postgresql_version }}-{{ citus_cluster }}.service"
__citus_folder: "/etc/postgresql/{{ postgresql_version }}/{{ citus_cluster }}"
# there is one where there is a cluster
__citus_start_file:
  template: etc/postgresql/cluster/start.conf.j2
  path: "{{ __citus_folder }}/start.conf"
  owner: postgres
  group: postgres
  mode: '0644'
__citus_conf:
  template: etc/postgresql/cluster/conf.d/50-cistern.conf.j2
  path: "{{ __citus_folder }}/conf.d/50-cistern.conf"
  owner: postgres
  group: postgres
  mode: '0644'
__citus_ca_file:
  content: "{{ __citus_tls.ca_content }}"
  path: "{{ __citus_tls.ca }}"
  owner: root
  group: root
  mode: '0644'
__citus_hba_file:
  template: etc/postgresql/cluster/pg_hba.conf.j2
  path: "{{ __citus_folder }}/pg_hba.conf"
  owner: postgres
  group: postgres
  mode: '0640'
__citus_files:
  - "{{ __citus_ca_file }}"
  - "{{ __citus_start_file }}"
  - "{{ __citus_hba_file }}"
  - template: etc/postgresql/cluster/pg_ident.conf.j2
    path: "{{ __citus_folder }}/pg_ident.conf"
    owner: postgres
    group: postgres
    mode: '0640'
  - template: etc/needrestart/conf.d/cistern-citus.conf.j2
    path: "/etc/needrestart/conf.d/cistern-citus-{{ citus_cluster }}.conf"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not citus_package_hold | bool }}"
__citus_server_files: "{{ __citus_files + __citus_backup_server_files }}"

# -- what the module citus_server is told of the node, in each of its phases
__citus_server_args:
  host: "{{ inventory_hostname }}"
  confirm: "{{ cistern_confirm | default([]) }}"
  version: "{{ postgresql_version }}"
  cluster: "{{ citus_cluster }}"
  data_dir: "{{ citus_data_dir }}"
  port: "{{ citus_port }}"
  address: "{{ citus_address }}"
  addresses: "{{ citus_bind }}"
  nodes: "{{ __citus_present | length }}"
  clients: "{{ citus_client_connections }}"
  layers: ["{{ citus_config }}", "{{ citus_group_config }}", "{{ citus_host_config }}"]
  conf: "{{ __citus_conf }}"
  files: "{{ __citus_server_files }}"
  archive_command: "{{ __citus_archive_command }}"
  tls: "{{ __citus_tls }}"
  database:
    name: "{{ citus_database }}"
    roles: "{{ __citus_roles }}"
  password: "{{ citus_password }}"
  packages: "{{ __citus_packages + [__citus_packages_of] }}"

# ... and the module observe, which also looks for these files and what the machine must have free
__citus_node_args: >-
  {{ dict(__citus_server_args, claims=__citus_check.claims[inventory_hostname] | default({}),
          other_files=__citus_apt_files | map(attribute='path') | list
                       + [__citus_start_file.path, __citus_backup_state ~ '/restoring']) }}

# -- the database, its role and extensions: what the host said of them
__citus_database: "{{ __citus_reported.database }}"
# -- programs of the machine that read the server's statistics, each as a role of its own without a password
__citus_observers: "{{ ['cistern-exporter'] if groups.monitoring | default([]) else [] }}"
__citus_database_differs: "{{ __citus_database | cistern.core.citus_database_differs(citus_role, __citus_observers) }}"
# each node for itself; and what is kept of a password is in no log, whatever the inventory has logged
__citus_silently:
  PGOPTIONS: >-
    -c citus.enable_ddl_propagation=off
    -c log_statement=none -c log_min_duration_statement=-1 -c log_min_error_statement=panic
__citus_login:
  login_unix_socket: /var/run/postgresql
  login_port: "{{ citus_port }}"
  login_user: postgres
