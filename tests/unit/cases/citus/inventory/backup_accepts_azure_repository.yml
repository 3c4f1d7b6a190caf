hosts:
  a:
    says:
      citus_backup:
        repository: {type: azure, azure-account: chat, azure-container: backups, azure-key: geheim-key}
        password: geheim-geheim-geheim
