says: {cache_event: user_updated, user_id: 7, username: '', email: ''}
targets: ['user_profile user_profile:{user_id} user_id=7']
