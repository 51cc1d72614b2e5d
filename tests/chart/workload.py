"""Writes to a release all the time, remembers what was acknowledged, and issues the certificates for that."""

import base64
import http.client
import itertools
import json
import random
import ssl
import threading
import time
from pathlib import Path

from control_plane import run
from node import SUFFIX


def issue(name, ca, hosts):
    """Issues NAME.crt and NAME.key, and returns them as the entries of a Secret. The CA is created if necessary."""
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    if not Path(f"{ca}.crt").exists():
        run(*f"{new} -subj /CN={ca} -keyout {ca}.key -out {ca}.crt".split())
    extensions = f"-addext basicConstraints=CA:FALSE -addext subjectAltName={','.join('DNS:' + h for h in hosts)}"
    run(*f"{new} -subj /O=test -CA {ca}.crt -CAkey {ca}.key {extensions} -keyout {name}.key -out {name}.crt".split())
    files = {"ca.crt": f"{ca}.crt", "tls.crt": f"{name}.crt", "tls.key": f"{name}.key"}
    return {entry: Path(file).read_text() for entry, file in files.items()}


def create_secrets(api, release):
    """Creates RELEASE-server and RELEASE-peer, from separate CAs."""
    wildcard = f"*.{release}.{SUFFIX}"
    for role, hosts in ("server", ["localhost", wildcard]), ("peer", [wildcard]):
        name = f"{release}-{role}"
        api.request("POST", "secrets", {"metadata": {"name": name}, "stringData": issue(name, f"{role}-ca", hosts)})


def encode(text):
    return base64.b64encode(text.encode()).decode()


class Workload:
    """A client that puts unique keys through random ready members."""

    def __init__(self, node, pause_seconds=0.02):
        issue("client", "server-ca", ["application"])
        self._context = ssl.create_default_context(cafile="server-ca.crt")
        self._context.load_cert_chain("client.crt", "client.key")
        self._context.check_hostname = False
        self._node, self._stop, self._thread = node, threading.Event(), None
        self._pause_seconds = pause_seconds
        self.acknowledged, self.failed = [], 0

    def call(self, release, path, body):
        """Calls the JSON gateway of a ready member."""
        pods = self._node.ready(release)
        if not pods:
            raise OSError("no member is ready")
        connection = http.client.HTTPSConnection(random.choice(pods).address, 2379, timeout=10, context=self._context)
        try:
            connection.request("POST", f"/v3/{path}", json.dumps(body))
            response = connection.getresponse()
            text = response.read().decode()
        except http.client.HTTPException as error:
            raise OSError(error) from error
        finally:
            connection.close()
        if response.status != 200:
            raise OSError(text)
        return json.loads(text)

    def start(self, release):
        self._thread = threading.Thread(target=self._write, args=[release], daemon=True)
        self._thread.start()

    def stop(self):
        self._stop.set()
        self._thread.join()

    def lost(self, release):
        """Returns the acknowledged keys that a linearizable read does not find."""
        expected = set(self.acknowledged)
        found = self.call(release, "kv/range", {"key": encode("load/"), "range_end": encode("load0")})
        return expected - {pair["key"] for pair in found.get("kvs", [])}

    def _write(self, release):
        for number in itertools.count():
            if self._stop.is_set():
                return
            key = encode(f"load/{number}")
            try:
                self.call(release, "kv/put", {"key": key, "value": key})
                self.acknowledged.append(key)
            except OSError:
                self.failed += 1
                time.sleep(0.2)
            time.sleep(self._pause_seconds)
