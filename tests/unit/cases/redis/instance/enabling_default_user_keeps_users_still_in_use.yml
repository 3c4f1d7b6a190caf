# Sentinels, replicas and Cistern are still logged in as their own users. The next run removes these.
state:
  is_default_user_enabled: false
  has_conflicting_users: true
  wanted: {user cistern-admin: '', user cistern-sentinel: '', user cistern-warm: ''}
  running: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on', user cistern-warm: '#3 on'}
  on_disk: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on', user cistern-warm: '#3 on'}
steps:
  - [ACL_REMOVE_USER, cistern-warm]
  - [ACL_ENABLE_DEFAULT_USER]
  - [FILE_WRITE, /etc/redis/redis.conf]
