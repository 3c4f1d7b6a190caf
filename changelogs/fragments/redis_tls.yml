added:
  - >-
    ``redis_tls`` lets instances, replicas, Sentinels and clusters speak TLS, beside plain text or in place of it, and brings it into a
    deployment that runs without closing a connection. ``docs/redis-tls.md``.
  - A user and the ``aclfile`` that it moves to may come in one run.
  - The alert ``NodeCertificateEnds`` and the doctor tell of certificates of Redis and Citus that end within two weeks.
  - The plain port of ``redis_tls`` ``required`` stays open while a client is connected by it, and no step is taken while a replica or a Sentinel has not
    followed the last one.
  - Certificates that another CA has issued, as ``issued/<host>.crt`` and ``.key`` in ``redis_ca_dir``, are checked beforehand and taken up live.
  - With ``redis_tls_clients`` ``both``, clients show a certificate beside their password; programs of the machines and applications get theirs.
  - With ``redis_tls_clients`` ``certificate`` and Redis 8.6, the certificate of an application is its login, and its user needs no password.
fixed:
  - The doctor reaches Redis from an application's host where clients have to show a certificate.
  - A directive of a newer server is taken before the repository that has this server is on the machine.
  - Exporters ask by TLS from the first run on, where Redis comes from a repository.
  - A server whose certificate had ended was not reached by the run that would have made a new one.
  - "``redis_failover.yml``, ``cache_report.yml`` and ``cache_invalidate.yml`` show a certificate where servers ask for one; for that they become root."
  - A run that was killed before servers had read another certificate, or another CA, left them with the former one; so did one that changed
    the CA for two instances of a machine. The next run lets them read it. Citus had the same with each of its files.
  - A run with ``--limit`` and another ``redis_password`` shut Sentinels out of a deployment that they watch beside; it leaves that monitor as it
    is, and says so.
  - The exporter on a machine with a Sentinel alone shows its certificate, and the run does not fail there any more.
  - A certificate that another CA has issued is also checked beforehand for a machine with a Sentinel alone.
  - >-
    A damaged file of a CA in ``redis_ca_dir`` or ``citus_ca_dir``, ``trusted/`` included, shut everybody out of Redis, later runs too. It is told before
    a host is touched, and so are a ``ca.key`` of another certificate, and another CA while nobody would trust the present certificates any more.
  - Protocols and ciphers by which nobody could come in are refused beforehand, and Sentinels have those of the deployment.
  - >-
    While Redis moves to another CA, applications get certificates of the new one; they kept the old ones, and were refused once that was gone.
    While Citus does, applications and whoever warms a cache trust both.
  - An application is restarted when it gets a new certificate, which lies beside its key at once.
  - The exporter of Redis, and what keeps a cache warm, take up a new certificate; they went on with the one of their start until it ended.
  - >-
    Where the certificate that the toolkit shows to servers had ended, or the file of CAs on a host was damaged, no run got in any more to mend it.
  - With ``redis_tls_clients`` ``both``, a run that brought another CA shut itself out by the certificate that it showed to servers which did not know that CA.
  - >-
    On the way to ``redis_tls`` ``required`` and back, who knows both ports of the Sentinels is answered all the while: they restart one after
    the other, and are not taken off their deployment before. Replicas change over one after the other, so that no write is refused meanwhile.
  - >-
    ``app_env.yml`` from a controller without ``redis_ca_dir`` emptied the file of trusted CAs on the machines of the application, and with it that of the
    servers there. It is refused.
  - >-
    Told before a host is touched: a CA that has ended, is none or is below another one; a private key among certificates; a ``ca.key`` or a passphrase
    that is none; ports beyond 65535; ciphers of TLS 1.3 that no usual client offers; a user who is to go while an application logs in so.
  - A run warns when the CA on the controller ends within 90 days, and when clients on Python 3.13 refuse what it signs.
  - Programs of the toolkit on hosts with Python 3.13 take each CA that the servers take.
  - Hosts with names of more than 49 characters get certificates for their programs and applications.
  - >-
    Backups and the programs of the cache took a certificate of any CA that their machine trusts for that of their server, and gave their password
    to who showed it. They trust the CAs of the deployment alone, and so does the doctor where it asks Citus as an application does.
  - A move to another CA with a ``--limit`` that leaves out peers is refused, for Redis and Citus; links failed at their next connection.
  - A run warns of a certificate in ``issued/`` that has the name of no host, and of ``redis_tls_clients`` without TLS.
