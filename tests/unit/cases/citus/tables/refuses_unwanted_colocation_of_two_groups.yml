want: {conversations: {shard_count: 8}}
have: {members: {colocation: 2, shards: 8}, messages: {colocation: 2, shards: 8}, conversations: {colocation: 2, shards: 8}}
refused:
  - [CITUS_COLOCATION_UNWANTED, users, members, 'SELECT alter_distributed_table(''public.users'', colocate_with := ''none'')']
