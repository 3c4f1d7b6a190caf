- name: Serve Citus packages
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: The object store is there before the backups
  hosts: "{{ 'store' if 'store' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    # A stand-in for an object store: it keeps buckets and objects as S3 does, in memory, and lets anybody in.
    - name: Install a server that speaks S3, and one that speaks TLS in front of it
      ansible.builtin.apt:
        name: [python3-moto, python3-flask, python3-flask-cors, haproxy, openssl]
        install_recommends: false
        update_cache: true
        cache_valid_time: 3600

    - name: Make its certificate
      ansible.builtin.shell:
        cmd: >-
          openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=store1 -addext subjectAltName=DNS:store1
          -keyout /tmp/key -out /etc/ssl/store.crt && cat /etc/ssl/store.crt /tmp/key > /etc/haproxy/store.pem && rm /tmp/key
        creates: /etc/haproxy/store.pem

    - name: Run it
      ansible.builtin.copy:
        dest: /etc/systemd/system/s3.service
        mode: '0644'
        content: |
          [Service]
          Environment=S3_IGNORE_SUBDOMAIN_BUCKETNAME=true
          ExecStart=/usr/bin/python3 -m moto.server --host 127.0.0.1 --port 5000
          User=nobody

    - name: Say how TLS stands in front of it
      ansible.builtin.copy:
        dest: /etc/haproxy/store.cfg
        mode: '0644'
        content: |
          defaults
            mode http
            timeout connect 5s
            timeout client 60s
            timeout server 60s
          listen s3
            bind :8443 ssl crt /etc/haproxy/store.pem
            server moto 127.0.0.1:5000

    # the unit of the package wants mounts that a host of the lab may not make
    - name: Put TLS in front of it
      ansible.builtin.copy:
        dest: /etc/systemd/system/tls.service
        mode: '0644'
        content: |
          [Service]
          ExecStart=/usr/sbin/haproxy -db -f /etc/haproxy/store.cfg

    - name: Start both
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: restarted
        daemon_reload: true
      loop: [s3, tls]

    - name: Make the bucket
      ansible.builtin.uri:
        url: http://127.0.0.1:5000/cistern
        method: PUT
      register: __bucket
      until: __bucket.status == 200
      retries: 30
      delay: 1

    - name: Read its certificate
      ansible.builtin.slurp:
        src: /etc/ssl/store.crt
      register: __store_certificate

- name: The nodes trust the store
  hosts: "{{ 'store' if 'store' in groups else 'all:!all' }}:citus:scratch"
  become: true
  gather_facts: false
  tasks:
    - name: Write its certificate
      ansible.builtin.copy:
        dest: /etc/ssl/store.crt
        content: "{{ hostvars[groups.store[0]].__store_certificate.content | b64decode }}"
        mode: '0644'
