---
# The host in the group archive serves the Citus packages; see "Citus packages" in docs/development/lab.md.
lab_suite: bookworm
citus_apt_repository:
  uri: http://{{ hostvars[groups.archive[0]].ansible_host }}:8099/archive
  suite: bookworm
  components: [main]
  key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-{{ lab_network }}"

# A throwaway password with spaces, quotes and non-ASCII letters to test quoting.
citus_password: 'lab "only" #2 \ it''s für dich'
# The controller connects from the first address of the lab network.
citus_client_networks: ["{{ lab_subnet }}"]

# The tables are created by inventories/lab/chat.sql, which takes the place of the application's migrations.
citus_tables:
  countries: {type: reference}
  users: {column: user_id, shard_count: 8}
  unread_counters: {column: user_id, colocate_with: users}
  conversations: {column: conversation_id, colocate_with: conversation, shard_count: 8}
  conversation_members: {column: conversation_id, colocate_with: conversation}
  messages: {column: conversation_id, colocate_with: conversation}
