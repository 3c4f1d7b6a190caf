---
# All deployments back up to one bucket, which must exist. Keep a copy of both repository passwords outside the hosts.
backup_store: {endpoint: s3.example.com, region: eu-central-1, bucket: backups}
