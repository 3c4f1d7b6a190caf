says: {cache_event: message_sent, user1: 7, user2: "42"}
targets:
  - conversation conversation:{user1}:{user2}:* user1=7 user2=42
  - conversation conversation:{user2}:{user1}:* user1=7 user2=42
  - user_messages user_messages:{user1}:* user1=7 user2=42
  - user_messages user_messages:{user2}:* user1=7 user2=42
  - conversation_partners conversation_partners:{user1} user1=7 user2=42
  - conversation_partners conversation_partners:{user2} user1=7 user2=42
  - unread_count unread_count:{user2} user1=7 user2=42
