- name: Set up the object store
  hosts: "{{ 'store' if 'store' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    # moto implements the S3 API in memory and accepts any credentials.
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

    - name: Write the S3 server's unit
      ansible.builtin.copy:
        dest: /etc/systemd/system/s3.service
        mode: '0644'
        content: |
          [Service]
          Environment=S3_IGNORE_SUBDOMAIN_BUCKETNAME=true
          ExecStart=/usr/bin/python3 -m moto.server --host 127.0.0.1 --port 5000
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
            bind :8443 ssl crt /etc/haproxy/store.pem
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

    - name: Create the bucket
      ansible.builtin.uri:
        url: http://127.0.0.1:5000/cistern
        method: PUT
      register: __bucket
      until: __bucket.status == 200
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
