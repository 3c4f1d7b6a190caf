---
# The cache policy of the chat application in the Redis setup guide.

# TTLs in seconds, by their names in the application's .env file.
cache_ttls:
  CACHE_DEFAULT_TTL: 3600
  CACHE_USER_TTL: 1800
  CACHE_MESSAGE_TTL: 300
  CACHE_CONVERSATION_TTL: 600

# Events and their arguments. user1 is the sender of a message and user2 is its recipient.
cache_events:
  user_updated: [user_id, username, email]
  user_deleted: [user_id, username, email]
  message_sent: [user1, user2]
  message_updated: [message_id, user1, user2]
  message_deleted: [message_id, user1, user2]
  # Not in the guide. Without it, the unread counter is stale after a user reads the messages.
  messages_read: [user_id]

cache_families:
  user_data:
    description: Other data of a user, such as user:42:settings
    key: user:{user_id}:{part}
    type: any
    ttl: CACHE_USER_TTL
    jitter: 10
    invalidated_by:
      user_updated: ['user:{user_id}:*']
      user_deleted: ['user:{user_id}:*']
  user_profile:
    description: User profile data
    key: user_profile:{user_id}
    type: string
    ttl: CACHE_USER_TTL
    jitter: 10
    invalidated_by:
      user_updated: ['user_profile:{user_id}']
      user_deleted: ['user_profile:{user_id}']
  user_username:
    description: User lookup by username
    key: user_username:{username}
    type: string
    ttl: CACHE_USER_TTL
    jitter: 10
    invalidated_by:
      user_updated: ['user_username:{username}']
      user_deleted: ['user_username:{username}']
  user_email:
    description: User lookup by email
    key: user_email:{email}
    type: string
    ttl: CACHE_USER_TTL
    jitter: 10
    invalidated_by:
      user_updated: ['user_email:{email}']
      user_deleted: ['user_email:{email}']
  message:
    description: Individual message
    key: message:{message_id}
    type: string
    ttl: CACHE_MESSAGE_TTL
    jitter: 10
    invalidated_by:
      message_updated: ['message:{message_id}']
      message_deleted: ['message:{message_id}']
  conversation:
    description: Messages of a conversation, by page
    key: conversation:{user1}:{user2}:messages:{limit}:{offset}
    type: string
    ttl: CACHE_MESSAGE_TTL
    jitter: 10
    invalidated_by:
      message_sent: ['conversation:{user1}:{user2}:*', 'conversation:{user2}:{user1}:*']
      message_updated: ['conversation:{user1}:{user2}:*', 'conversation:{user2}:{user1}:*']
      message_deleted: ['conversation:{user1}:{user2}:*', 'conversation:{user2}:{user1}:*']
      user_updated: ['conversation:{user_id}:*', 'conversation:*:{user_id}:messages:*']
      user_deleted: ['conversation:{user_id}:*', 'conversation:*:{user_id}:messages:*']
  user_messages:
    description: Messages of a user, by page
    key: user_messages:{user_id}:{limit}:{offset}
    type: string
    ttl: CACHE_MESSAGE_TTL
    jitter: 10
    invalidated_by:
      message_sent: ['user_messages:{user1}:*', 'user_messages:{user2}:*']
      message_updated: ['user_messages:{user1}:*', 'user_messages:{user2}:*']
      message_deleted: ['user_messages:{user1}:*', 'user_messages:{user2}:*']
      user_updated: ['user_messages:{user_id}:*']
      user_deleted: ['user_messages:{user_id}:*']
  conversation_partners:
    description: Conversation partners of a user
    key: conversation_partners:{user_id}
    type: string
    ttl: CACHE_CONVERSATION_TTL
    jitter: 10
    invalidated_by:
      message_sent: ['conversation_partners:{user1}', 'conversation_partners:{user2}']
      user_updated: ['conversation_partners:{user_id}']
      user_deleted: ['conversation_partners:{user_id}']
  unread_count:
    description: Unread messages of a user
    key: unread_count:{user_id}
    type: string
    ttl: CACHE_MESSAGE_TTL
    jitter: 10
    invalidated_by:
      message_sent: ['unread_count:{user2}']
      message_deleted: ['unread_count:{user2}']
      messages_read: ['unread_count:{user_id}']
      user_updated: ['unread_count:{user_id}']
      user_deleted: ['unread_count:{user_id}']
  online_users:
    description: Users who are online
    key: online_users
    type: any
    ttl: CACHE_DEFAULT_TTL
    jitter: 0
    invalidated_by:
      user_deleted: [online_users]
  user_online:
    description: Whether a user is online
    key: user_online:{user_id}
    type: string
    ttl: CACHE_DEFAULT_TTL
    jitter: 10
    invalidated_by:
      user_deleted: ['user_online:{user_id}']
