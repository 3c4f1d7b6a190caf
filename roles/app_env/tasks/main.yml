---
- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml

- name: Write the .env file
  ansible.builtin.import_tasks: write.yml
