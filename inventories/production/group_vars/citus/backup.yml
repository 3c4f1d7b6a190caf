---
citus_backup:
  repository:
    type: s3
    s3-endpoint: "{{ backup_store.endpoint }}"
    s3-region: "{{ backup_store.region }}"
    s3-bucket: "{{ backup_store.bucket }}"
    s3-uri-style: path
    s3-key: "{{ vault_backup_key }}"
    s3-key-secret: "{{ vault_backup_key_secret }}"
    path: /production/chat
  password: "{{ vault_citus_backup_password }}"
