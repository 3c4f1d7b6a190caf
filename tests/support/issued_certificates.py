"""Create an external CA and host certificates with openssl, in the layout of an inventory's CA directory."""

import subprocess


def run_openssl(directory, *words):
    subprocess.run(["openssl", *words], cwd=directory, check=True, capture_output=True)


def create_authority(directory, name, by=None):
    issuer_options = ["-CA", f"{by}.crt", "-CAkey", f"{by}.key"] if by else []
    run_openssl(
        directory,
        *("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "9"),
        *("-subj", f"/CN={name}", "-addext", "keyUsage=critical,keyCertSign", "-keyout", f"{name}.key"),
        *("-out", f"{name}.crt", *issuer_options),
    )


def issue_certificate(directory, by, names="IP:192.0.2.1", host="redis1", subject="", more=()):
    run_openssl(
        directory,
        *("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "9"),
        *(
            "-subj",
            subject or f"/CN={host}",
            "-addext",
            f"subjectAltName={names}",
            "-addext",
            "basicConstraints=critical,CA:FALSE",
        ),
        *[word for each in more for word in ("-addext", each)],
        *("-CA", f"{by}.crt", "-CAkey", f"{by}.key", "-keyout", f"issued/{host}.key", "-out", f"issued/{host}.crt"),
    )
