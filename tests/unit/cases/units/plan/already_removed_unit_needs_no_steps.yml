want:
  files:
    /etc/systemd/system/a.timer: {absent: true}
  units: {a.timer: {absent: true}}
have:
  files: {/etc/systemd/system/a.timer: null}
  units: {a.timer: {load: not-found, active: inactive, enabled: ''}}
steps: []
