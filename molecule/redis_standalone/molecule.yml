# Redis without Sentinel or Cluster: installation, settings, faults, replicas, backups to SFTP and S3, and cache jobs.
# Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
