have: {files: {/etc/sysusers.d/a.conf: {text: another}}}
steps:
  - [FILE_WRITE, /etc/sysusers.d/a.conf]
  - UNIT_CREATE_USERS
