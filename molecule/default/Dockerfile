# A host that resembles a new cloud server: systemd, sshd and a user with sudo. lab/container.py builds and starts it.
ARG BASE=docker.io/library/ubuntu:24.04
FROM ${BASE}

# systemd, and through it the redis role, detect a container by this variable.
ENV container=docker

# Container images forbid packages to start services, with policy-rc.d. Real servers do not.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        systemd systemd-sysv dbus openssh-server sudo python3 python3-apt iproute2 procps ca-certificates \
    && rm -f /usr/sbin/policy-rc.d /etc/ssh/ssh_host_*

# The first units would change the kernel or the console of the machine that runs a privileged container. The apt timers take the apt lock at random
# times. sshd is started for each connection instead of listening on a port.
RUN systemctl mask systemd-sysctl.service systemd-modules-load.service systemd-binfmt.service proc-sys-fs-binfmt_misc.automount \
        systemd-pstore.service systemd-random-seed.service getty.target apt-daily.timer apt-daily-upgrade.timer ssh.service ssh.socket \
    && { id ops || useradd --create-home --shell /bin/bash ops; } \
    && echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops \
    && chmod 0440 /etc/sudoers.d/ops

STOPSIGNAL SIGRTMIN+3
CMD ["/sbin/init"]
