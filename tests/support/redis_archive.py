"""Imitate packages.redis.io with a signed APT repository on a Debian 12 lab host.

Usage: tests/support/redis_archive.py INVENTORY HOST

HOST serves the repository as a mirror at http://ADDRESS:8099/archive, with the key
lab/.state/<lab_network>-archive.asc. All hosts of the inventory also reach it as https://packages.redis.io.

The packages have these properties of the vendor's 8.x packages (https://github.com/redis/redis-debian):

* The units have Type=notify and pass only the configuration file, which contains `supervised auto`.
* redis-server contains the program and the modules, and redis.conf loads the modules.
* redis-sentinel, redis-check-rdb and redis-check-aof are links to redis-server, but their packages do not depend on it.
* Versions look like 6:8.0.2-1rl1~bookworm1.

The programs are Debian 13's Redis 8.0, with private copies of its C and C++ libraries. tally_module.c stands in for the
four modules.
"""

import io
import sys
import tarfile

import apt_archive
import tally_module

SERIES = "8.0"
SUITE = "bookworm"
TREES = "/srv/redis-packages"

SERVER_CONF = f"""\
loadmodule {tally_module.PACKAGED}
bind 127.0.0.1 -::1
port 6379
supervised auto
logfile /var/log/redis/redis-server.log
dir /var/lib/redis
"""
SENTINEL_CONF = """\
protected-mode no
port 26379
supervised auto
logfile /var/log/redis/redis-sentinel.log
dir /var/lib/redis
sentinel monitor mymaster 127.0.0.1 6379 2
"""
UNIT = """\
[Unit]
After=network.target

[Service]
Type=notify
User=redis
Group=redis
ExecStart=/usr/bin/{program} /etc/redis/{name}.conf
Restart=always
TimeoutStopSec=0
LimitNOFILE=65535
UMask=007
RuntimeDirectory={name}
RuntimeDirectoryMode=2755
ProtectSystem=true
ReadOnlyDirectories=/
ReadWriteDirectories=-/etc/redis -/run/{name} -/var/lib/redis -/var/log/redis
CapabilityBoundingSet=CAP_SYS_RESOURCE
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
{restrictions}
[Install]
WantedBy=multi-user.target
"""
RESTRICTIONS = (
    *("MemoryDenyWriteExecute", "NoNewPrivileges", "PrivateDevices", "PrivateTmp", "ProtectControlGroups"),
    *("ProtectHome", "ProtectKernelModules", "ProtectKernelTunables", "RestrictNamespaces", "RestrictRealtime"),
)
# {maintainer script: (the action that it handles, commands)}
TOOLS_SCRIPTS = {
    "postinst": (
        "configure",
        """
        getent passwd redis > /dev/null || adduser --quiet --system --group --home /var/lib/redis redis
        install -d -o redis -g redis -m 2770 /etc/redis
        install -d -o redis -g redis -m 750 /var/lib/redis
        install -d -o redis -g adm -m 2750 /var/log/redis
        """,
    ),
    "postrm": ("purge", "rm -rf /etc/redis /var/lib/redis /var/log/redis; userdel redis || true"),
}
SERVICE_SCRIPTS = {
    "postinst": (
        "configure",
        """
        dpkg-statoverride --list {conf} > /dev/null || dpkg-statoverride --update --add redis redis 640 {conf}
        [ -n "$2" ] || deb-systemd-helper enable {unit}
        systemctl daemon-reload
        deb-systemd-invoke restart {unit} || true
        """,
    ),
    "prerm": ("remove", "deb-systemd-invoke stop {unit} || true"),
    "postrm": ("purge", "dpkg-statoverride --remove {conf} || true; deb-systemd-helper purge {unit}"),
}

# APT verifies Debian's signature. The temporary configuration keeps Debian 13 out of the host's own sources.
PROGRAMS_SCRIPT = f"""
set -eu
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Release: {SUITE}')
work=$(mktemp -d)
cd $work
apt-get download -q -o APT::Sandbox::User=root patchelf
mkdir -p lists/partial
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > sources.list
options="-q -o Dir::Etc::SourceList=$work/sources.list -o Dir::Etc::SourceParts=/dev/null"
options="$options -o Dir::State::Lists=$work/lists -o Dir::Cache=$work -o APT::Sandbox::User=root"
apt-get $options update --error-on=any
apt-get $options download redis-tools libc6 libstdc++6
for package in *.deb; do dpkg-deb --extract $package unpacked; done
tools={TREES}/redis-tools
private=/usr/lib/redis-debian13
mkdir -p $tools$private
cp -P unpacked/usr/lib/x86_64-linux-gnu/*.so.* $tools$private
for program in unpacked/usr/bin/redis-*; do
    unpacked/usr/bin/patchelf --set-interpreter $private/ld-linux-x86-64.so.2 $program
    unpacked/usr/bin/patchelf --force-rpath --set-rpath $private $program
done
install -D -t $tools/usr/bin unpacked/usr/bin/redis-cli unpacked/usr/bin/redis-benchmark
install -D unpacked/usr/bin/redis-check-rdb {TREES}/redis-server/usr/bin/redis-server
mkdir -p {TREES}/redis-sentinel/usr/bin
for link in $tools/usr/bin/redis-check-rdb $tools/usr/bin/redis-check-aof {TREES}/redis-sentinel/usr/bin/redis-sentinel
do ln -sf redis-server $link; done
dpkg-deb --field redis-tools_*.deb Version | sed 's/.*://; s/-.*//' > {TREES}/version
cd /
rm -r $work
"""
PACKAGES_SCRIPT = """
set -eu
cd {trees}
# Append a few bytes so that the executable differs, as it would in another build.
echo {version} >> redis-server/usr/bin/redis-server
for package in redis-*; do
    sed 's/VERSION/{version}/' $package/DEBIAN/control.in > $package/DEBIAN/control
    dpkg-deb --root-owner-group -Znone --build $package {pool} > /dev/null
done
"""
HTTPS_SCRIPT = """
set -eu
mkdir -p /srv/site
cd /srv/site
ln -sfn /srv/archive deb
install -D -m 0644 /root/archive.gpg keys/deb
systemctl is-active --quiet vendor-site && exit
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=packages.redis.io -addext subjectAltName=DNS:packages.redis.io \\
    -keyout /root/site.key -out /root/site.crt
systemd-run --unit vendor-site --same-dir python3 -c '
import http.server, ssl
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/root/site.crt", "/root/site.key")
server = http.server.ThreadingHTTPServer(("", 443), http.server.SimpleHTTPRequestHandler)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()'
"""
REDIRECT_SCRIPT = """
set -eu
cat > /usr/local/share/ca-certificates/vendor-site.crt
update-ca-certificates
echo {address} packages.redis.io >> /etc/hosts
echo 'Acquire::https::Proxy::packages.redis.io "DIRECT";' > /etc/apt/apt.conf.d/99vendor-site
"""


def format_package_version(version):
    return f"6:{version}-1rl1~{SUITE}1"


def _describe_package(package, depends, scripts, **names):
    """Return {path: content} of a package's control files."""
    control = f"Package: {package}\nVersion: VERSION\nArchitecture: amd64\nDepends: {depends}\n"
    files = {f"{package}/DEBIAN/control.in": control + "Maintainer: <archive@example.com>\nDescription: Test package\n"}
    for script, (action, commands) in scripts.items():
        files[f"{package}/DEBIAN/{script}"] = (
            f'#!/bin/sh -e\n[ "$1" = {action} ] || exit 0\n{commands.format(**names)}\n'
        )
    return files


def _describe_service(program, name, content):
    """Return {path: content} of the package of the server or of Sentinel, without the program."""
    conf, unit = f"/etc/redis/{name}.conf", f"{program}.service"
    rotation, units = f"/etc/logrotate.d/{program}", f"{program}/lib/systemd/system"
    shared = {"program": program, "restrictions": "".join(f"{option}=true\n" for option in RESTRICTIONS)}
    return {
        **_describe_package(program, "redis-tools (= VERSION)", SERVICE_SCRIPTS, conf=conf, unit=unit),
        f"{program}/DEBIAN/conffiles": f"{conf}\n{rotation}\n",
        program + conf: content,
        program
        + rotation: f"/var/log/redis/{program}*.log {{\nweekly\nrotate 12\ncompress\nmissingok\nnotifempty\n}}\n",
        f"{units}/{unit}": UNIT.format(name=name, **shared) + f"Alias={name}.service\n",
        f"{units}/{program}@.service": UNIT.format(name=f"{name}-%i", **shared),
    }


def _upload_package_files(host):
    libraries = "adduser, libatomic1, libjemalloc2, liblzf1, libssl3, libsystemd0"
    texts = {
        **_describe_package("redis-tools", libraries, TOOLS_SCRIPTS),
        **_describe_service("redis-server", "redis", SERVER_CONF),
        **_describe_service("redis-sentinel", "sentinel", SENTINEL_CONF),
    }
    files = {path: text.encode() for path, text in texts.items()}
    files[f"redis-server{tally_module.PACKAGED}"] = tally_module.build()
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for path, content in files.items():
            entry = tarfile.TarInfo(path)
            entry.size, entry.mode = len(content), 0o755 if content.startswith((b"#!", b"\x7fELF")) else 0o644
            archive.addfile(entry, io.BytesIO(content))
    apt_archive.run_with_input(host, f"mkdir -p {TREES} && tar -x --touch -C {TREES}", stream.getvalue())


def read_version(host):
    """Return the real version of the programs in the host's repository, such as 8.0.2."""
    return host.run(f"cat {TREES}/version")


def publish_version(host, version):
    """Add the packages to the host's repository under a version such as 8.0.99."""
    host.run(PACKAGES_SCRIPT.format(trees=TREES, pool=apt_archive.POOL, version=format_package_version(version)))
    apt_archive.publish_index(host, SUITE)


def publish(host, clients):
    """Serve the repository on a lab host, as packages.redis.io for `clients`. Return the variables that select it."""
    apt_archive.prepare_repository(host)
    _upload_package_files(host)
    host.run(PROGRAMS_SCRIPT)
    publish_version(host, read_version(host))
    apt_archive.serve_repository(host, bind="0.0.0.0")
    key = apt_archive.fetch_key(host, f"{host.vars['lab_network']}-archive.asc")
    host.run(HTTPS_SCRIPT)
    certificate = apt_archive.run_with_input(host, "cat /root/site.crt")
    for client in {each.address: each for each in clients}.values():
        apt_archive.run_with_input(client, REDIRECT_SCRIPT.format(address=host.address), certificate)
    # The imitation cannot have the vendor's key, so it is used like a vendor that has replaced its key.
    fingerprint = host.run("gpg --show-keys --with-colons /root/archive.gpg | awk -F: '/^fpr/ { print $10; exit }'")
    key.with_suffix(".fingerprint").write_text(fingerprint, encoding="utf-8")
    repository = {"fingerprints": [fingerprint]}
    return {"redis_version": SERIES, "redis_package_source": "redis.io", "redis_apt_repository": repository}


def main(inventory, name):
    hosts = {host.name: host for host in apt_archive.read_hosts(inventory, "all")}
    publish(hosts[name], hosts.values())


if __name__ == "__main__":
    main(*sys.argv[1:])
