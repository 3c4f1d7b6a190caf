---
# Derived values. See plugins/plugin_utils/model/doctor.py.
__doctor_services: "{{ lookup('cistern.core.spec', 'doctor.services') }}"

# The default thresholds of the findings. Each name ends in its unit; a share is a fraction of 1.
__doctor_thresholds:
  # used_memory of maxmemory
  memory_share: 0.9
  # available memory of the machine
  machine_memory_share: 0.05
  # resident memory of used_memory, and what has to be lost by it to count
  fragmentation_ratio: 1.5
  fragmentation_mb: 100
  # free space of a disk
  disk_low_share: 0.1
  disk_full_share: 0.02
  # hits of lookups, and the lookups below which it says nothing
  hit_rate: 0.8
  hit_rate_lookups: 1000
  # keys without a time to live, and the keys below which it says nothing
  keys_without_ttl_share: 0.1
  keys_without_ttl_keys: 100
  # connected_clients of maxclients
  clients_share: 0.8
  # a command, an event of the latency monitor, a PING on the host, a connection from the application's host
  slow_command_ms: 100
  latency_event_ms: 100
  ping_ms: 10
  connect_ms: 50
  # one core of the machine, over the second between the two samples
  cpu_share: 0.9
  # the mean of all replies
  reply_kb: 64
  # how long a fork has held the server up
  fork_ms: 500
  # how far a replica may be behind, and how long without a word from its primary
  replica_behind_mb: 1
  replica_silent_seconds: 15
  # between the clocks of two hosts, beyond what the exchange with them leaves open
  clock_seconds: 1
  # before the end of a certificate
  certificate_days: 30
  # since somebody looked through the known holes of Redis
  advisories_days: 90
