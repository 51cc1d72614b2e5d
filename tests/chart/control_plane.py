"""Runs a real API server and the real StatefulSet, disruption and Job controllers in the current network namespace."""

import json
import os
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

BIN = Path(os.environ["BIN"])
KUBE = Path(os.environ["KUBE"])
KUBECTL = os.environ.get("KUBECTL", KUBE / "kubectl")
ADDRESS = "192.0.2.1"
PORT = 22443
NAMESPACE = "data"


def isolate(name):
    """Restarts the script in its own namespaces, which needs root. Returns its new, temporary working directory."""
    # As the first process of a PID namespace, the test takes all its programs with it when it ends.
    if os.getpid() != 1:
        isolated = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
        os.execvp("unshare", [*isolated, sys.executable, "-B", *sys.argv])
    for variable in [variable for variable in os.environ if variable.lower().endswith("_proxy")]:
        del os.environ[variable]
    work = os.environ["HOME"] = tempfile.mkdtemp(prefix=f"netcd-{name}-")
    os.chmod(work, 0o711)
    os.chdir(work)
    print(f"The logs are in {work}, which is kept after a failure.", flush=True)
    return work


def run(*command, **options):
    """Runs a command that must succeed, and returns its output."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed: {done.stdout}{done.stderr}")
    return done.stdout


def spawn(name, *command, **options):
    """Starts a program whose output goes to NAME.log."""
    with open(f"{name}.log", "ab") as log:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)


def wait_for(what, condition, seconds=300):
    """Returns the first true result of a condition. Connection errors count as false."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except OSError:
            pass
        time.sleep(0.5)
    raise TimeoutError(f"timed out waiting until {what}")


class ApiServer:
    """An API server with RBAC. The flags must include --etcd-servers."""

    def __init__(self, *flags):
        self.ca_file = Path("intermediate.crt").absolute()
        run("openssl", "genrsa", "-out", "sa.key", "2048")
        Path("tokens").write_text("admin,admin,1,system:masters\n")
        self._issue_certificates()
        self._write_kubeconfig()
        self.start(*flags)

    def start(self, *flags):
        """Starts the server, also after stop(), and waits until it is ready."""
        self._process = spawn(
            "apiserver",
            KUBE / "kube-apiserver",
            *flags,
            f"--bind-address={ADDRESS}",
            f"--advertise-address={ADDRESS}",
            f"--secure-port={PORT}",
            "--endpoint-reconciler-type=none",
            "--tls-cert-file=api.crt",
            "--tls-private-key-file=api.key",
            "--token-auth-file=tokens",
            "--authorization-mode=RBAC",
            "--service-account-issuer=test",
            "--service-account-key-file=sa.key",
            "--service-account-signing-key-file=sa.key",
            "--disable-admission-plugins=StorageObjectInUseProtection",
        )
        wait_for("the API server is ready", lambda: self.request("GET", "/readyz") == "ok")

    def stop(self):
        self._process.kill()
        self._process.wait()

    def request(self, method, path, body=None):
        """Calls the API. A path without a leading slash is a core resource in the namespace."""
        path = path if path.startswith("/") else f"/api/v1/namespaces/{NAMESPACE}/{path}"
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(
            f"https://{ADDRESS}:{PORT}{path}",
            None if body is None else json.dumps(body).encode(),
            {"Authorization": "Bearer admin", "Content-Type": kind},
            method=method,
        )
        context = ssl.create_default_context(cafile=self.ca_file)
        context.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN
        with urllib.request.urlopen(request, timeout=30, context=context) as response:
            text = response.read().decode()
            return json.loads(text) if "json" in response.headers["Content-Type"] else text

    def helm(self, *arguments):
        """Runs helm in the namespace."""
        return run(os.environ.get("HELM", "helm"), "--kubeconfig=kubeconfig", f"--namespace={NAMESPACE}", *arguments)

    def helm_refuses(self, message, *arguments):
        """Runs helm, which must fail with a message."""
        try:
            self.helm(*arguments)
        except RuntimeError as error:
            if message in str(error):
                return
            raise
        raise AssertionError(f"helm accepted {arguments}")

    def kubectl(self, *arguments, **options):
        """Runs kubectl in the namespace."""
        return run(KUBECTL, "--kubeconfig=kubeconfig", f"--namespace={NAMESPACE}", *arguments, **options)

    def _issue_certificates(self):
        """The cluster's CA is an intermediate whose root the pods do not get, as in many companies."""
        new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        server = f"-addext basicConstraints=CA:FALSE -addext subjectAltName=IP:{ADDRESS}"
        issuer = ""
        for name, extensions in ("root", ""), ("intermediate", ""), ("api", server):
            run(*f"{new} -subj /CN={name} {issuer} {extensions} -keyout {name}.key -out {name}.crt".split())
            issuer = f"-CA {name}.crt -CAkey {name}.key"

    def _write_kubeconfig(self):
        cluster = {"server": f"https://{ADDRESS}:{PORT}", "certificate-authority": str(self.ca_file)}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "admin", "user": {"token": "admin"}}],
        }
        Path("kubeconfig").write_text(json.dumps(config))


class ControlPlane(ApiServer):
    """The control plane, with RBAC and a namespace that enforces PodSecurity's restricted level."""

    def __init__(self, api_flags=(), controller_flags=()):
        store, peer = "http://127.0.0.1:22379", "http://127.0.0.1:22380"
        spawn(
            "store",
            BIN / "etcd",
            "--unsafe-no-fsync",
            f"--listen-client-urls={store}",
            f"--advertise-client-urls={store}",
            f"--listen-peer-urls={peer}",
        )
        super().__init__(f"--etcd-servers={store}", *api_flags)
        spawn(
            "controllers",
            KUBE / "kube-controller-manager",
            "--kubeconfig=kubeconfig",
            "--secure-port=0",
            "--leader-elect=false",
            "--controllers=statefulset,disruption,job,garbagecollector",
            *controller_flags,
        )
        metadata = {"name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}
        self.request("POST", "/api/v1/namespaces", {"metadata": metadata})

    def is_settled(self, name, size):
        """Returns whether a StatefulSet reports this many pods, all of them ready and up to date."""
        pods = self.request("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/{name}")
        counts = [pods["status"].get(field) for field in ("replicas", "readyReplicas", "updatedReplicas")]
        return pods["status"].get("observedGeneration") == pods["metadata"]["generation"] and counts == [size] * 3
