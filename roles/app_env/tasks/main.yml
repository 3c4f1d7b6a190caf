---
- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  vars: {ansible_pipelining: true}

- name: Write the .env file
  ansible.builtin.import_tasks: write.yml
  vars: {ansible_pipelining: true}
