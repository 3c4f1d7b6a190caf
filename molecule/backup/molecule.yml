# Redis backup units, storage faults and the restore playbooks: restic 0.14 over SFTP and restic 0.18 with S3.
# tests/integration/backup covers Sentinel deployments. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
