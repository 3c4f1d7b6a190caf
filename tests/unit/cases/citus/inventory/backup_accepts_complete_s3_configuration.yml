hosts:
  a:
    says:
      citus_backup:
        repository:
          type: s3
          s3-bucket: backups
          s3-endpoint: s3.example.net
          s3-region: eu
          s3-key: geheim-id
          s3-uri-style: path
          storage-port: 9000
          storage-verify-tls: false
          path: /production/chat
        password: geheim-geheim-geheim
        full: Sun 01:00
        differential: Mon..Sat 01:00
        restore_point: '*:0/15'
        verify: ''
        keep: {full: 1, differential: 7}
        pause_workers: true
        options: {process-max: 4, compress-type: zst, archive-push-queue-max: 50GiB}
