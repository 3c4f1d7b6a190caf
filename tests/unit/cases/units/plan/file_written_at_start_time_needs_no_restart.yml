have: {files: {/etc/systemd/system/a.service: {mtime: 200}}}
steps: []
