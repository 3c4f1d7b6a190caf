spec: {files: [{path: /etc/systemd/system/x.d/cistern-oom.conf, content: u, owner: root, group: root, mode: '0644', needs_restart: true, absent: true}]}
steps: []
