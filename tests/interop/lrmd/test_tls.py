#!/usr/bin/env python3
"""Certificates and shared keys at all four ends (messaging.md §8.2), also with Pacemaker 3.0 as the peer of
the remote CIB. In namespaces of its own. Speaks TAP."""
import contextlib
import glob
import os
import select
import shutil
import socket
import subprocess
import sys
import threading
import time

from lib import tap, tree, upstream
from lib.hosts import roots, unpacked
from lib.hosts.certificates import TOKEN_PACKAGES, Certificates
from lib.hosts.lab import wait_until
from lib.tap import expect, run_steps

WORK = os.environ.get("PRIVATE_DIR", "")
LOG = "/var/log/pacemaker/pacemaker.log"
CREDENTIALS = "/etc/pacemaker/cib-credentials"
CIB = """<cib validate-with="pacemaker-3.7" crm_feature_set="3.16.1" epoch="1" num_updates="0" admin_epoch="0"
remote-tls-port="5560"><configuration><crm_config/><nodes/><resources/><constraints/></configuration>
<status/></cib>"""
# certificate: what the refusing end says, and what the other one learns
REFUSALS = {"expired": ("certificate has expired (CN=expired)", "Certificate is expired"),
            "revoked": ("certificate is revoked (CN=revoked)", "Certificate was revoked"),
            "foreign": ("certificate is not from a trusted authority (CN=foreign)", "CA is unknown"),
            "early": ("certificate is not valid yet (CN=early)", "Certificate is bad")}
TLS_1_2 = {"PCMK_tls_priorities": "NORMAL:-VERS-TLS1.3"}
WARNING_ALERT = bytes([21, 3, 3, 0, 2, 1, 112])     # a TLS record: "unrecognized name"
certificates = None


def write(path, text, mode=0o644, owner="root"):
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)
    shutil.chown(path, owner)


def log():
    with open(LOG) as f:
        return f.read()


def logged(text):
    wait_until(lambda: text in log(), 60, "'%s' in the log" % text, 0.02)


def says(text, wanted):
    expect(wanted in text, "no '%s' in: %s" % (wanted, text))


def run(command, settings, text=""):
    return subprocess.run(command, env={**os.environ, **settings}, input=text, text=True, timeout=120,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


@contextlib.contextmanager
def daemon(command, settings, ready):
    write(LOG, "", 0o666)
    process = subprocess.Popen(command, env={**os.environ, "PCMK_logfile": LOG, **settings})
    try:
        logged(ready)
        yield
    finally:
        process.terminate()
        process.wait()


def remoted(settings):
    return daemon([tree.program("pacemaker-remoted")], settings, "accepting connections")


def connect(settings, port=3121):
    """Port 0: the connection names none."""
    return run([tree.program("tests/interop/lrmd/lrmd_probe")], settings,
               "begin test 127.0.0.1 %d\nevents 1 60000\n" % port)


def based(settings):
    folder = WORK + "/cib"
    shutil.rmtree(folder, ignore_errors=True)
    os.mkdir(folder)
    shutil.chown(folder, "hacluster")
    write(folder + "/cib.xml", CIB, owner="hacluster")
    return daemon([tree.program("cib/pacemaker-based"), "-s", "-r", folder], settings, "has started")


def query(settings, program=(tree.program("tools/cibadmin"),)):
    return run([*program, "-Q"], {"CIB_server": "127.0.0.1", "CIB_port": "5560", "CIB_user": "hacluster",
                                  "CIB_passwd": "secret", "CIB_encrypted": "true", **settings})


def without(settings, name):
    return {**settings, name: ""}


@contextlib.contextmanager
def relay(port, to_server=b"", to_client=b"", pause=0):
    """Yields a port that leads to this one. The ends get those bytes after the client's hello, and each later
    read takes so long."""
    def carry(client):
        with client, socket.create_connection(("127.0.0.1", port)) as server, contextlib.suppress(OSError):
            header = client.recv(5, socket.MSG_WAITALL)
            hello = client.recv(int.from_bytes(header[3:], "big"), socket.MSG_WAITALL)
            server.sendall(header + hello + to_server)
            client.sendall(to_client)
            other = {client: server, server: client}
            while True:
                source = select.select(list(other), [], [])[0][0]
                time.sleep(pause)
                data = source.recv(4096)
                if not data:
                    return
                other[source].sendall(data)

    def serve():
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=carry, args=(listener.accept()[0],), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def small_buffers(name):
    with open("/proc/sys/net/ipv4/" + name, "r+b", buffering=0) as f:       # of this network namespace
        usual = f.read(100)
        os.pwrite(f.fileno(), b"4096 4096 4096", 0)
        try:
            yield
        finally:
            os.pwrite(f.fileno(), usual, 0)


def both_servers_admit(settings, **line):
    with remoted(settings), relay(3121, **line) as port:
        says(connect(certificates.settings("client"), port), "connect rc=0")
    with based(settings), relay(5560, **line) as port:
        says(query({**certificates.settings("client", "CIB_"), "CIB_port": str(port)}), "<cib ")


def servers_go_on_after_a_warning_alert():
    """Without certificates: GnuTLS would take the alert for a client's refusal to show one."""
    with remoted(TLS_1_2), relay(3121, to_server=WARNING_ALERT) as port:
        says(connect({}, port), "connect rc=0")
    with based(TLS_1_2), relay(5560, to_server=WARNING_ALERT) as port:
        says(query({"CIB_port": str(port)}), "<cib ")


def clients_go_on_after_a_warning_alert():
    both_servers_admit(certificates.settings("server"), to_client=WARNING_ALERT)


def certificate_is_larger_than_the_socket():
    """Under TLS 1.3 the client sends a record meanwhile, which would wake a server that waits for input."""
    subprocess.run(["openssl", "req", "-x509", "-key", "server.key", "-subj", "/CN=large", "-CA", "ca.pem",
                    "-CAkey", "ca.key", "-addext", "nsComment=" + "x" * 40000, "-out", "large.pem"],
                   cwd=certificates.own, check=True, capture_output=True)
    settings = {**certificates.settings("server"), "PCMK_cert_file": certificates.own + "/large.pem",
                **TLS_1_2}
    with small_buffers("tcp_wmem"), small_buffers("tcp_rmem"):
        both_servers_admit(settings, pause=0.01)


def token_files():
    return unpacked.files(roots.machine_release(), *TOKEN_PACKAGES)


def key_is_in_a_token():
    module = glob.glob(token_files() + "/usr/lib/*/softhsm/libsofthsm2.so")[0]
    settings = {**certificates.settings("server"), "SOFTHSM2_CONF": WORK + "/softhsm2.conf"}
    for folder in WORK + "/tokens", "/etc/pkcs11/modules":
        os.makedirs(folder, exist_ok=True)
    write(settings["SOFTHSM2_CONF"], "directories.tokendir = %s/tokens\n" % WORK)
    write("/etc/pkcs11/modules/softhsm2.module", "module: %s\n" % module)
    tool = [token_files() + "/usr/bin/softhsm2-util", "--module", module, "--pin", "1234", "--label", "own"]
    says(run([*tool, "--init-token", "--free", "--so-pin", "5678"], settings), "has been initialized")
    says(run([*tool, "--import", settings["PCMK_key_file"], "--token", "own", "--id", "01"], settings),
         "has been imported")
    both_servers_admit({**settings, "PCMK_key_file": "pkcs11:token=own;object=own?pin-value=1234"})
    with remoted({}):
        says(connect({**settings, "PCMK_key_file": "pkcs11:token=own;object=none"}), "cannot be used")


def client_takes_the_names_of_the_daemons():
    with based(certificates.settings("server")):
        says(query(certificates.settings("client")), "<cib ")
        says(query({**certificates.settings("foreign"), **certificates.settings("client", "CIB_")}), "<cib ")
        says(query({"PCMK_key_file": certificates.own + "/client.key"}), "PCMK_ca_file is not set")


def remote_node_judges_the_cluster():
    with remoted(certificates.settings("server")):
        says(connect(certificates.settings("client")), "connect rc=0")
        for name, (reason, alert) in REFUSALS.items():
            says(connect(certificates.settings(name)), "reason=The peer refused: " + alert)
            logged(reason)
        says(connect({}), "(this end uses a shared key)")
        logged("(this end uses certificates)")
        expect(log().count("Remote client connected") == 1, "a refused client got in")


def cluster_judges_the_remote_node():
    for name, (reason, alert) in REFUSALS.items():
        with remoted(certificates.settings(name)):
            says(connect(certificates.settings("client")), "reason=The peer's " + reason)
            logged(alert)
    with remoted({}):
        says(connect(certificates.settings("client")), "(this end uses certificates)")
        says(connect({}), "connect rc=0")


def both_ends_take_the_port_from_the_environment():
    with remoted({"PCMK_remote_port": "3200"}):
        says(connect({"PCMK_remote_port": "3200"}, 0), "connect rc=0")
        says(connect({"PCMK_remote_port": "3300"}, 3200), "connect rc=0")
    with remoted({"PCMK_remote_port": "70000"}):
        says(connect({"PCMK_remote_port": "70000"}, 0), "connect rc=0")
        says(connect({}, 0), "connect rc=0")


def revocation_needs_no_restart():
    settings = certificates.settings("server")
    shutil.copy(certificates.other + "/crl.pem", WORK + "/crl.pem")
    with remoted({**settings, "PCMK_crl_file": WORK + "/crl.pem"}):
        says(connect(certificates.settings("revoked")), "connect rc=0")
        shutil.copy(settings["PCMK_crl_file"], WORK + "/crl.pem")
        says(connect(certificates.settings("revoked")), "revoked")


def unusable_files_are_errors():
    write(WORK + "/junk", "junk\n")
    with remoted({}):
        for variable in certificates.settings("client"):
            for path in (WORK + "/missing", WORK + "/junk"):
                text = connect({**certificates.settings("client"), variable: path})
                says(text, path)
                says(text, "cannot be used")
    run([tree.program("pacemaker-remoted")],
        {**certificates.settings("server"), "PCMK_ca_file": "/missing", "PCMK_logfile": LOG})
    logged("PCMK_ca_file=/missing cannot be used: No such file")


def warnings():
    with remoted(certificates.settings("ending")):
        logged("ending.pem will expire on")
    with remoted(without(certificates.settings("server"), "PCMK_key_file")):
        logged("PCMK_key_file is not set: certificates are not used")
        says(connect({}), "connect rc=0")


def cib_judges_its_clients():
    with based(certificates.settings("server")):
        says(query(certificates.settings("client", "CIB_")), "<cib ")
        says(query(certificates.settings("ending", "CIB_")), "will expire on")
        says(query({**certificates.settings("client", "CIB_"), "CIB_user": "root"}), "does not let root in")
        for name, (reason, alert) in REFUSALS.items():
            says(query(certificates.settings(name, "CIB_")), alert)
            logged(reason)
        says(query({}), "(this end uses anonymous TLS)")


def client_judges_the_cib():
    for name, (reason, _) in REFUSALS.items():
        with based(certificates.settings(name)):
            says(query(certificates.settings("client", "CIB_")), reason)


# [some-certificate-variables]
def never_anonymous_by_mistake():
    with based({}):
        says(query(certificates.settings("client", "CIB_")), "cannot be encrypted")
        says(query(without(certificates.settings("client", "CIB_"), "CIB_cert_file")),
             "CIB_cert_file is not set: anonymous TLS is not used")
    with based(without(certificates.settings("server"), "PCMK_ca_file")):
        logged("PCMK_ca_file is not set: anonymous TLS is not used")
        says(query({}), "Connection refused")


def cib_with_shared_keys():
    key, client = "6b" * 32, {"CIB_key_file": WORK + "/key"}
    write(CREDENTIALS, "hacluster:%s\n" % key, 0o600)
    with based({}):
        for text, mode, wanted in ((key + "\n", 0o600, "<cib "), ("k" * 32, 0o600, "<cib "),
                                   ("00" * 32, 0o600, "cannot be encrypted"), ("", 0o600, "must have 1 to"),
                                   (key, 0o640, "no permissions for group or others")):
            write(client["CIB_key_file"], text, mode)
            says(query(client), wanted)
        says(query({}), "cannot be encrypted")
    write(CREDENTIALS, "hacluster:%s\n" % key, 0o600, "hacluster")
    with based({}):
        logged("cib-credentials must belong to user root")       # stand-alone, it stays root
        says(query({}), "Connection refused")
    os.unlink(CREDENTIALS)


def cib_with_upstream():
    with based(certificates.settings("server")):
        says(query(certificates.settings("client", "CIB_"), upstream.command("cibadmin", "trixie")), "<cib ")
        query(certificates.settings("revoked", "CIB_"), upstream.command("cibadmin", "trixie"))
        logged(REFUSALS["revoked"][0])


def main():
    global certificates
    if not WORK:
        upstream.root("trixie")        # there is no network inside
        token_files()
        status = subprocess.run([tree.source("tests/interop/private.sh"), sys.executable,
                                 os.path.abspath(__file__)]).returncode
        return tap.skip_all("needs root and namespaces") if status == 77 else status
    os.environ["PCMK_schema_directory"] = tree.SCHEMAS
    subprocess.run("usermod -s /bin/sh hacluster && echo hacluster:secret | chpasswd && mkdir /etc/pacemaker"
                   " && chown hacluster /var/log/pacemaker /var/lib/pacemaker/*", shell=True, check=True)
    write("/etc/pacemaker/authkey", "a shared key")
    certificates = Certificates(WORK)
    steps = [remote_node_judges_the_cluster, cluster_judges_the_remote_node, revocation_needs_no_restart,
             unusable_files_are_errors, warnings, cib_judges_its_clients, client_judges_the_cib,
             never_anonymous_by_mistake, cib_with_shared_keys, cib_with_upstream,
             both_ends_take_the_port_from_the_environment, client_takes_the_names_of_the_daemons,
             servers_go_on_after_a_warning_alert, clients_go_on_after_a_warning_alert,
             certificate_is_larger_than_the_socket, key_is_in_a_token]
    return run_steps([(step.__name__.replace("_", " "), step) for step in steps], lambda: log()[-2000:])


if __name__ == "__main__":
    sys.exit(main())
