# The exporters and files for a Prometheus that Cistern does not manage. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
