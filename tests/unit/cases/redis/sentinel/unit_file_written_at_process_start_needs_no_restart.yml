state: {files: {/etc/x.d/cistern.conf: {mtime: 200}}}
steps: []
