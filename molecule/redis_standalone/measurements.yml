# The hosts of tests/drill/warming.py: a primary and a replica on Redis 7.0, and one server on Redis 8.0.
all:
  vars:
    lab_network: cache
    lab_subnet: 10.213.10.0/24
    lab_suite: bookworm
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: replication
            cache_events: &events {message_sent: [user1, user2]}
            cache_families: &families
              user_profile: {key: 'user_profile:{user_id}', type: string, ttl: 1800}
              message: {key: 'message:{message_id}', type: string, ttl: 300}
              unread_count: {key: 'unread_count:{user_id}', type: string, ttl: 300, invalidated_by: {message_sent: ['unread_count:{user2}']}}
          hosts:
            cache1: {ansible_host: 10.213.10.11}
            cache2: {ansible_host: 10.213.10.12}
        media:
          vars:
            redis_deployment: media
            cache_events: *events
            cache_families: *families
          hosts:
            media1: {ansible_host: 10.213.10.13, lab_suite: trixie}
