"""Certificates for tests, made with openssl when a test runs."""
import os
import subprocess
import time

CONFIGURATION = """[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
certificate = ca.pem
private_key = ca.key
default_md = sha256
default_crl_days = 30
policy = names
x509_extensions = leaf
[names]
commonName = supplied
[leaf]
basicConstraints = CA:false
[authority]
basicConstraints = critical,CA:true
[req]
distinguished_name = names
"""
TOKEN_PACKAGES = ("softhsm2", "libsofthsm2")        # a PKCS #11 token in software
NEW_KEY = ["-config", "config", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
# name: its first and last day, counted from today
DAYS = {"server": (-1, 365), "client": (-1, 365), "revoked": (-1, 365), "expired": (-9, -2),
        "early": (2, 365), "ending": (-1, 10)}


def make_authority(folder, days):
    def openssl(*words):
        subprocess.run(["openssl", *words], cwd=folder, check=True, capture_output=True)

    os.makedirs(folder)
    for name, text in (("config", CONFIGURATION), ("index", ""), ("serial", "01\n")):
        with open(os.path.join(folder, name), "w") as f:
            f.write(text)
    openssl("req", *NEW_KEY, "-x509", "-extensions", "authority", "-subj", "/CN=" + os.path.basename(folder),
            "-keyout", "ca.key", "-out", "ca.pem")
    for name, span in days.items():
        first, last = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + 86400 * n)) for n in span)
        openssl("req", *NEW_KEY, "-subj", "/CN=" + name, "-keyout", name + ".key", "-out", "request")
        openssl("ca", "-config", "config", "-batch", "-notext", "-startdate", first, "-enddate", last,
                "-in", "request", "-out", name + ".pem")
        os.chmod(os.path.join(folder, name + ".key"), 0o644)
    if "revoked" in days:
        openssl("ca", "-config", "config", "-revoke", "revoked.pem")
    openssl("ca", "-config", "config", "-gencrl", "-out", "crl.pem")


class Certificates:
    """Those of DAYS from one authority, and "foreign" from another."""

    def __init__(self, folder):
        self.own, self.other = os.path.join(folder, "authority"), os.path.join(folder, "stranger")
        make_authority(self.own, DAYS)
        make_authority(self.other, {"foreign": (-1, 365)})

    def settings(self, name, prefix="PCMK_"):
        """The variables of an end that shows this certificate and trusts the first authority."""
        stem = os.path.join(self.own if name in DAYS else self.other, name)
        return {prefix + "ca_file": self.own + "/ca.pem", prefix + "crl_file": self.own + "/crl.pem",
                prefix + "cert_file": stem + ".pem", prefix + "key_file": stem + ".key"}
