# A second environment on two of the scenario's hosts. The tests restore a backup of the first cluster into it.
all:
  vars:
    lab_network: citus
    lab_subnet: 10.213.7.0/24
    lab_suite: bookworm
  children:
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.7.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_user: scratch_app
        citus_password: throw-away-6-of-another-environment
        citus_client_networks: [10.213.7.0/24]
        citus_locale: en_US.UTF-8
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-scratch"
        citus_backup:
          repository: {type: posix, path: /srv/backup}
          password: throw-away-7-of-another-environment
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: ''
      children:
        citus_coordinator:
          hosts:
            scratch1: {ansible_host: 10.213.7.15}
        citus_worker:
          hosts:
            scratch2: {ansible_host: 10.213.7.16}
