- name: Set up the object store
  hosts: "{{ 'store' if 'store' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Install the S3 server and a TLS proxy
      ansible.builtin.apt:
        name: [python3-moto, python3-flask, python3-flask-cors, haproxy, openssl]
        install_recommends: false
        update_cache: true
        cache_valid_time: 3600

    - name: Create the TLS proxy's certificate
      ansible.builtin.shell:
        cmd: >-
          openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=store1 -addext subjectAltName=DNS:store1
          -keyout /tmp/key -out /etc/ssl/store.crt && cat /etc/ssl/store.crt /tmp/key > /etc/haproxy/store.pem && rm /tmp/key
        creates: /etc/haproxy/store.pem

    - name: Install the S3 server
      ansible.builtin.copy:
        src: s3_server.py
        dest: /srv/s3_server.py
        mode: '0644'

    - name: Write the bucket's name and keys
      ansible.builtin.copy:
        dest: /srv/s3.json
        mode: '0644'
        content: "{{ store_settings | to_json }}"

    - name: Write the S3 server's unit
      ansible.builtin.copy:
        dest: /etc/systemd/system/s3.service
        mode: '0644'
        content: |
          [Service]
          Environment=S3_IGNORE_SUBDOMAIN_BUCKETNAME=true
          ExecStart=/usr/bin/python3 /srv/s3_server.py /srv/s3.json
          User=nobody
          # The server accumulates epoll descriptors, and reaches the default limit within one scenario.
          LimitNOFILE=16384

    - name: Configure the TLS proxy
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
            bind :443,:8443 ssl crt /etc/haproxy/store.pem
            server moto 127.0.0.1:5000

    # The packaged unit needs mounts that lab containers may not create.
    - name: Write the TLS proxy's unit
      ansible.builtin.copy:
        dest: /etc/systemd/system/tls.service
        mode: '0644'
        content: |
          [Service]
          ExecStart=/usr/sbin/haproxy -db -f /etc/haproxy/store.cfg

    - name: Start the S3 server and the TLS proxy
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: restarted
        daemon_reload: true
      loop: [s3, tls]

    - name: Wait until the S3 server rejects a request without credentials
      ansible.builtin.uri:
        url: http://127.0.0.1:5000/
        status_code: 403
      register: __anonymous
      until: __anonymous.status == 403
      retries: 30
      delay: 1

    - name: Read the TLS proxy's certificate
      ansible.builtin.slurp:
        src: /etc/ssl/store.crt
      register: __store_certificate

- name: Make the Citus nodes trust the object store
  hosts: ~^(store|citus|spare)$
  become: true
  gather_facts: false
  tasks:
    - name: Install the object store's certificate
      ansible.builtin.copy:
        dest: /etc/ssl/store.crt
        content: "{{ hostvars[groups.store[0]].__store_certificate.content | b64decode }}"
        mode: '0644'
