"""Runs the kube-apiserver in the directory KUBE, uses it, and prints the lines that ClientProgram reads.

Usage: api_server.py NAME URL,... PORT DIRECTORY
"""

import itertools
import json
import os
import ssl
import subprocess
import sys
import threading
import time
import urllib.request
from pathlib import Path

NAME, URLS, PORT, DIRECTORY = sys.argv[1:]
MAPS = "/api/v1/namespaces/default/configmaps"
TRUSTING = ssl._create_unverified_context()


def report(operation, started, error=None):
    os.write(1, f"{'FAILED' if error else 'ok'} kubernetes/{operation} {int(started * 1000)} {error!r:.300}\n".encode())


def repeat(operation, path, bodies):
    for body in bodies:
        started = time.time()
        headers = {"Authorization": "Bearer admin", "Content-Type": "application/json"}
        request = urllib.request.Request(f"https://127.0.0.1:{PORT}{path}", body and json.dumps(body).encode(), headers)
        try:
            urllib.request.urlopen(request, timeout=70, context=TRUSTING).close()
            report(operation, started)
        except OSError as error:
            report(operation, started, error)
        time.sleep(0.25)


def names_of_maps(query: str) -> set[str]:
    request = urllib.request.Request(f"https://127.0.0.1:{PORT}{MAPS}{query}", None, {"Authorization": "Bearer admin"})
    with urllib.request.urlopen(request, timeout=10, context=TRUSTING) as response:
        return {item["metadata"]["name"] for item in json.load(response)["items"]}


def compare_cache() -> None:
    """Fails while the watch cache has a map that does not exist, or lacks one that was just created."""
    for number in itertools.count():
        started = time.time()
        try:
            repeat("create", MAPS, [{"metadata": {"name": f"probe-{number}"}}])
            cached = names_of_maps("?resourceVersion=0")
            is_current = f"probe-{number}" in cached and cached <= names_of_maps("?limit=100000")
            report("cache", started, None if is_current else "the cache is stale")
        except OSError as error:
            report("cache", started, error)


os.chdir(DIRECTORY)
subprocess.run(["openssl", "genrsa", "-out", "sa.key", "2048"], check=True)
Path("tokens").write_text("admin,admin,1,system:masters\n")
flags = (
    f"--etcd-servers={URLS} --etcd-prefix=/{NAME} --secure-port={PORT} --bind-address=127.0.0.1 --cert-dir=."
    " --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --token-auth-file=tokens"
    " --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction --service-account-issuer=test"
    " --service-account-key-file=sa.key --service-account-signing-key-file=sa.key --permit-port-sharing"
)
server = subprocess.Popen([os.environ["KUBE"] + "/kube-apiserver", *flags.split()], stderr=subprocess.PIPE, text=True)
maps = ({"metadata": {"name": f"map-{number}"}} for number in itertools.count())
threading.Thread(target=repeat, args=("write", MAPS, maps)).start()
threading.Thread(target=repeat, args=("read", "/api/v1/namespaces/default", itertools.repeat(None))).start()
if NAME == "restored":
    threading.Thread(target=compare_cache).start()
report("leader-watch", time.time())
for line in server.stderr:
    if "watch chan error" in line:
        report("leader-watch", time.time(), line.strip())
    elif line.startswith(("E", "F")):
        print(line, end="", file=sys.stderr)
