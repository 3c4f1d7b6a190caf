# Monitoring under load: scrape targets, alert delivery and access to secrets. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
