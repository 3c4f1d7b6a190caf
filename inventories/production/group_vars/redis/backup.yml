---
redis_backup:
  repository: "s3:https://{{ backup_store.endpoint }}/{{ backup_store.bucket }}/production/{{ redis_deployment }}"
  password: "{{ vault_redis_backup_password }}"
  environment:
    AWS_ACCESS_KEY_ID: "{{ vault_backup_key }}"
    AWS_SECRET_ACCESS_KEY: "{{ vault_backup_key_secret }}"
    AWS_DEFAULT_REGION: "{{ backup_store.region }}"
