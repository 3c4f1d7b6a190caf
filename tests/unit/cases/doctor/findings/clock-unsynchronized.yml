fires:
  have:
    redis1:
      machine:
        clock:
          synchronized: false
          service: ''
  findings:
    - redis1 CLOCK_UNSYNCHRONIZED
  finding:
    fix: timedatectl set-ntp true || apt-get install systemd-timesyncd
# A container uses the clock of its host.
quiet:
  have:
    redis1:
      machine:
        container: true
        clock:
          synchronized: false
