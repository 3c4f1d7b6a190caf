---
# Where keys may have stayed that were to be dropped, and why; '' where none did.

__cache_invalidate_primaries: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__cache_invalidated', 'defined')
     | map(attribute='__cache_invalidated') | selectattr('role', 'defined') | selectattr('role', 'equalto', 'primary') | list }}
__cache_invalidate_without: "{{ __cache_invalidate_primaries | map(attribute='slots') | cistern.core.cache_slots_without }}"
__cache_invalidate_none: >-
  [CACHE_NO_PRIMARY] No instance that answers is primary{{ ' of ' ~ __cache_invalidate_without if __cache_invalidate_primaries else '' }}, so
  {{ 'no key of these' if __cache_invalidate_primaries else 'nothing' }} was dropped. Who is primary says playbooks/doctor.yml; run this again then.
__cache_invalidate_left: >-
  {{ __cache_invalidate_none if __cache_invalidate_without != ''
     else '[CACHE_SLOTS_MOVED] Slots moved between the nodes meanwhile, and keys in them may have stayed; run this again.'
     if __cache_invalidate_primaries | selectattr('moved') | list != []
     else '' }}
