#!/usr/bin/env python3
"""A Redis workload that verifies that every acknowledged write exists, and measures gaps in availability.

    tests/support/load.py --sentinel 10.213.5.11:26379 --sentinel 10.213.5.12:26379 --name cache --seconds 20
    tests/support/load.py --address 10.213.5.11:6379 --json result.json   one server, until SIGTERM

Set the passwords in REDIS_PASSWORD and SENTINEL_PASSWORD. Each write has a unique key. A write whose reply was lost may
or may not have been applied, so it counts as failed and its key is not reused. A write is a plain command, a
transaction or a script. The last two set the key in two steps, so its value shows whether both have survived.
"""

import argparse
import collections
import dataclasses
import itertools
import json
import os
import random
import signal
import sys
import threading
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry
from redis.sentinel import MasterNotFoundError, Sentinel
from write_ledger import Errors, Write, build_result, compute_gaps, find_missing, make_key

# Seconds to wait for a paused or partitioned host. This is shorter than the write pause of a switchover, so that
# clients find the new primary sooner.
TIMEOUT = 0.5
RETRY_AFTER = (0.02, 0.05)


def write_plainly(client, key, n):
    client.set(key, n)


def write_in_transaction(client, key, n):
    client.pipeline().set(key, n - 1).incr(key).execute()


def write_in_script(client, key, n):
    client.eval("redis.call('SET', KEYS[1], ARGV[1]); return redis.call('INCR', KEYS[1])", 1, key, n - 1)


class Load:
    """Writers and a reader that run during a `with` block, against the Sentinels' primary or a single `address`."""

    # Each writer takes turns with these.
    methods = (write_plainly, write_in_transaction, write_in_script)

    def __init__(
        self,
        sentinels=(),
        name="",
        password=None,
        sentinel_password=None,
        address=None,
        writers=4,
        rate=240,
        ca=None,
        user=None,
        shown=None,
    ):
        """`ca` is the CA file and enables TLS. `user` is the ACL user, by default `default`.

        `shown` contains the redis-py options for a client certificate.
        """
        self.user = user
        self.sentinels, self.name, self.address = list(sentinels), name, address
        self.encrypted = (
            {"ssl": True, "ssl_ca_certs": str(ca), "ssl_check_hostname": True, **(shown or {})} if ca else {}
        )
        self.password, self.sentinel_password = password, sentinel_password
        self.run = f"{os.getpid():x}{time.time_ns() // 1000000 & 0xFFFFFF:x}"
        self.interval = writers / rate
        self.began = time.monotonic()
        self.ended = None
        self.errors = Errors(self.began)
        self.writes = [[] for _ in range(writers)]  # one list per writer thread
        self.reads = []
        self.reads_wrong = 0
        self._lost = None
        self._recent = collections.deque(maxlen=200)
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=[each], daemon=True) for each in range(writers)]
        self._threads.append(threading.Thread(target=self._read, daemon=True))

    def __enter__(self):
        self.began = self.errors.began = self.errors.last = time.monotonic()
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_error):
        self.ended = time.monotonic()
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def client(self, timeout=TIMEOUT):
        """Return a new client without retries, so that every failed attempt is counted."""
        options = {
            "socket_timeout": timeout,
            "socket_connect_timeout": timeout,
            "retry": Retry(NoBackoff(), 0),
            "protocol": 2,
            # Otherwise redis-py reads its version from disk for every connection.
            "driver_info": None,
            **self.encrypted,
        }
        server_options = {**options, "username": self.user, "password": self.password, "decode_responses": True}
        if self.address:
            return redis.Redis(*self.address, **server_options)
        # Shuffle to simulate applications on many hosts. Each client needs its own list: redis-py moves the responding
        # Sentinel to the front, and concurrent moves can drop an entry.
        shuffled = random.sample(self.sentinels, len(self.sentinels))
        sentinel = Sentinel(shuffled, sentinel_kwargs={**options, "password": self.sentinel_password}, **server_options)
        return sentinel.master_for(self.name)

    def _failed(self, error, client):
        self.errors.note(error, time.monotonic())
        # The connection may still point to the old primary. Reconnecting queries the Sentinels again.
        client.connection_pool.disconnect()
        self._stop.wait(random.uniform(*RETRY_AFTER))

    def numbers(self, _writer):
        """Return an endless iterator of key numbers for a writer."""
        return itertools.count(1)

    def _write(self, writer):
        client, numbers = self.client(), self.numbers(writer)
        while not self._stop.is_set():
            n = next(numbers)
            sent = time.monotonic()
            try:
                self.methods[n % len(self.methods)](client, make_key(self.run, writer, n), n)
            except Exception as error:  # Any error would be visible to an application.
                self._failed(error, client)
                continue
            write = Write(writer, n, sent, time.monotonic())
            self.writes[writer].append(write)
            self._recent.append(write)
            self._stop.wait(max(0.0, sent + self.interval - time.monotonic()))

    def _read(self):
        client = self.client()
        while not self._stop.is_set():
            try:
                write = random.choice(self._recent) if self._recent else None
                reply = client.get(write.key(self.run)) if write else client.ping() and None
            except Exception as error:
                self._failed(error, client)
                continue
            self.reads.append(time.monotonic())
            self.reads_wrong += bool(write) and reply != str(write.n)
            self._stop.wait(self.interval)

    def silent(self):
        """Return the seconds since the last acknowledged write."""
        return time.monotonic() - max([self.began, *(each[-1].at for each in self.writes if each)])

    def wait_steady(self, seconds=1.0, within=60):
        """Wait until all writers have run without errors for `seconds`. Raise TimeoutError after `within` seconds."""
        deadline = time.monotonic() + within
        while True:
            now = time.monotonic()
            all_are_writing = all(each and now - each[-1].at < TIMEOUT for each in self.writes)
            if all_are_writing and now - max(self.errors.last, self.began) >= seconds:
                return
            if now > deadline:
                raise TimeoutError(f"no steady load within {within} s; errors: {self.errors.kinds}")
            time.sleep(0.05)

    def verify(self, within=30):
        """Return the acknowledged writes that are missing on the current primary. Retry errors for `within` seconds."""
        deadline = time.monotonic() + within
        while True:
            client = self.client(timeout=5)
            try:
                if client.execute_command("ROLE")[0] != "master":
                    raise MasterNotFoundError("the queried server is a replica")
                lost = find_missing(client, self.run, [write for each in self.writes for write in each])
                if lost and client.info("stats")["evicted_keys"]:
                    raise RuntimeError("the server has evicted keys, so missing keys do not indicate lost writes")
                self._lost = lost
                return lost
            except redis.RedisError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)

    def forget(self):
        """Delete the keys that the workload wrote."""
        client = self.client(timeout=5)
        for each in self.writes:
            for begin in range(0, len(each), 500):
                client.unlink(*(write.key(self.run) for write in each[begin : begin + 500]))

    def gaps(self):
        """Return (duration, start time) of each interval without an acknowledged write."""
        return compute_gaps(
            [write.at for each in self.writes for write in each], self.began, self.ended or time.monotonic()
        )

    def result(self):
        ended = self.ended or time.monotonic()
        writes, reads = [list(each) for each in self.writes], list(self.reads)
        return build_result(self.run, self.began, ended, writes, reads, self.reads_wrong, self._lost, self.errors)


def main():
    def parse_endpoint(text):
        host, _, port = text.rpartition(":")
        return host, int(port)

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    target = parser.add_mutually_exclusive_group(required=True)
    target.add_argument("--sentinel", type=parse_endpoint, action="append", default=[], help="host:port, repeated")
    target.add_argument("--address", type=parse_endpoint, help="host:port of one server")
    parser.add_argument("--name", help="Sentinel master name")
    parser.add_argument("--ca", help="CA file; enables TLS")
    parser.add_argument("--cert", help="client certificate file")
    parser.add_argument("--key", help="private key file of the client certificate")
    parser.add_argument("--user", help="ACL user (default: default)")
    parser.add_argument("--writers", type=int, default=4)
    parser.add_argument("--rate", type=float, default=240, help="total writes per second")
    parser.add_argument("--seconds", type=float, help="duration (default: until SIGTERM)")
    parser.add_argument("--json", help="file for the full result, including every acknowledged write")
    args = parser.parse_args()
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    passwords = {"password": os.environ.get("REDIS_PASSWORD"), "sentinel_password": os.environ.get("SENTINEL_PASSWORD")}
    options = {key: getattr(args, key) for key in ("address", "ca", "user", "writers", "rate")}
    certificate = {"ssl_certfile": args.cert, "ssl_keyfile": args.key}
    load = Load(args.sentinel, args.name, shown=certificate, **options, **passwords)
    with load:
        stop.wait(args.seconds)
    try:
        load.verify(within=0 if args.address else 30)
    except redis.RedisError as error:
        print(f"not verified: {error!r}", file=sys.stderr)
    result = load.result()
    if args.json:
        with open(args.json, "w", encoding="utf-8") as file:
            json.dump(dataclasses.asdict(result), file)
    print(result.summary())
    sys.exit(bool(result.missing))


if __name__ == "__main__":
    main()
