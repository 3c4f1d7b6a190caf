fires:
  have:
    redis1:
      machine:
        clock:
          synchronized: false
          service: ''
  findings:
    - redis1 clock-unsynchronized
  finding:
    fix: timedatectl set-ntp true || apt-get install systemd-timesyncd
# a container has the clock of its machine
quiet:
  have:
    redis1:
      machine:
        container: true
        clock:
          synchronized: false
