"""`python3 -m cistern.monitoring.certificates FILE`: write certificate expiry times for the node exporter."""

import os
import ssl
import subprocess
import sys

from ..host import fs, textfile

METRIC = "cistern_certificate_expiry_timestamp_seconds"
DESCRIPTION = "Expiry time of a server or CA certificate, in seconds since the epoch."


def list_certificates(directory: str) -> list[str]:
    """Return the paths of the Redis and Citus certificates that are in use."""
    redis, citus = (fs.glob(f"{directory}/{name}/*.crt") for name in ("cistern-redis/*", "cistern-citus"))
    # Disabling TLS removes a deployment's endpoints file and leaves its certificates to expire.
    redis = [path for path in redis if fs.exists(f"{os.path.dirname(path)}/endpoints")]
    return sorted(filter(fs.exists, redis + citus))


def read_expiry(path: str) -> float:
    """Return the expiry time of the first certificate in a PEM file, in seconds since the epoch."""
    output = subprocess.check_output(["openssl", "x509", "-noout", "-enddate", "-in", path], text=True)
    return ssl.cert_time_to_seconds(output.strip().partition("=")[2])


def write_metrics(target: str, directory: str = "/etc/ssl") -> None:
    samples = [
        textfile.Sample(METRIC, DESCRIPTION, {"path": path}, read_expiry(path)) for path in list_certificates(directory)
    ]
    fs.write_text(target, textfile.format_gauges(samples))


if __name__ == "__main__":
    write_metrics(sys.argv[1])
