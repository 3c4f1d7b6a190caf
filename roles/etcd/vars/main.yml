---
# See plugins/plugin_utils/model/etcd.py.
__etcd_state: "{{ lookup('cistern.core.spec', 'etcd.state') }}"
__etcd_member: "{{ lookup('cistern.core.spec', 'etcd.member') }}"
__etcd_certificate: "{{ lookup('cistern.core.spec', 'etcd.certificate') }}"
