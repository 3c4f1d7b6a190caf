state: {files: {/etc/systemd/system/x.d/cistern.conf: {mtime: 200}}}
steps: []
