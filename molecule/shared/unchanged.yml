- name: Verify that the hosts still match the inventory
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Leave this check to `make test-all`, because smoke scenarios have run Molecule's idempotence step
      ansible.builtin.meta: end_play
      when: lookup('env', 'CISTERN_TEST_SMOKE') != ''

    - name: Run the collection's playbook in check mode
      ansible.builtin.command:
        argv:
          - ansible-playbook
          - --check
          - --diff
          - --inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml
          - playbooks/site.yml
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      environment:
        ANSIBLE_FORCE_COLOR: "0"
      register: __checked
      changed_when: false

    - name: Assert that check mode reports no changes
      ansible.builtin.assert:
        that: __checked.stdout is not search('changed=[1-9]') and __checked.stdout is search('changed=0')
        fail_msg: "{{ __checked.stdout }}"
        quiet: true
