---
security:
  - >-
    A failed or interrupted first run no longer lets Redis or Sentinel start without a password at the next boot, or when ``dpkg --configure -a``
    finishes the installation.
