"""Simulates a kubelet and the cluster's DNS. A pod is a process in a network namespace of its own, on a bridge."""

import base64
import itertools
import os
import subprocess
import time
import urllib.request
from pathlib import Path

from control_plane import ADDRESS, BIN, NAMESPACE, PORT, run, spawn

ACCOUNT = "/run/secrets/kubernetes.io/serviceaccount"
SUFFIX = f"{NAMESPACE}.svc.cluster.local"
PROGRAMS = Path("/run/programs")
ASSIGNED_USER = 1000680000
DNS_LAG_SECONDS = 2
RESTART_DELAY_SECONDS = 3


def create_network():
    """Creates the bridge and replaces the resolver's files. The caller must be in private namespaces."""
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "pods", "address", "02:00:00:00:00:01", "up", "type", "bridge")
    run("ip", "address", "add", f"{ADDRESS}/24", "dev", "pods")
    for name, text in ("resolv.conf", f"nameserver {ADDRESS}\n"), ("nsswitch.conf", "hosts: files dns\n"):
        Path(name).write_text(text)
        run("mount", "--bind", name, f"/etc/{name}")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    os.makedirs(ACCOUNT)
    # BIN may be below a home directory that the user of a pod cannot enter.
    PROGRAMS.mkdir()
    run("mount", "--bind", BIN, PROGRAMS)


class Pod:
    """Runs the only container of a pod, with the command, variables and volumes of its specification."""

    def __init__(self, api, pod, number):
        self.api, self.spec, self.name = api, pod["spec"], pod["metadata"]["name"]
        self.address, self.created = f"192.0.2.{number}", time.monotonic()
        self.process, self.exited, self.kill_at, self.status = None, None, None, None
        self.files = Path(f"pods/{number}").absolute()
        self.container = self.spec["containers"][0]
        self.mounts = {mount["mountPath"]: self._volume(mount["name"]) for mount in self.container["volumeMounts"]}
        self.account = self.mounts.pop("/var" + ACCOUNT)
        self.environment = self._environment(self.container)
        self.as_user = []
        if "runAsUser" not in self.spec["securityContext"]:
            self.as_user = ["setpriv", f"--reuid={ASSIGNED_USER}", "--clear-groups"]
            run("chown", "-R", str(ASSIGNED_USER), *self.mounts.values())

        self.network = f"pod{number}"
        run("ip", "netns", "add", self.network)
        run(*f"ip link add v{number} master pods up type veth peer eth0 netns {self.network}".split())
        for command in "link set lo up", "link set eth0 up", f"address add {self.address}/24 dev eth0":
            run("ip", "-n", self.network, *command.split())
        api.request("POST", f"pods/{self.name}/binding", {"metadata": {"name": self.name}, "target": {"name": "node"}})

    def inside(self, program, *arguments):
        """Returns the command line that runs a program in this pod."""
        script = f'mount --bind {self.account} {ACCOUNT} && exec "$@"'
        enter = ["nsenter", f"--net=/run/netns/{self.network}", "unshare", "--mount", "sh", "-c", script, "sh"]
        return [*enter, *self.as_user, PROGRAMS / program, *map(self._translate, arguments)]

    def sync(self, pod):
        """Starts, restarts, probes or stops the container, as the pod in the API requires."""
        now = time.monotonic()
        code = self.process and self.process.poll()
        if "deletionTimestamp" in pod["metadata"]:
            if self.process is None or code is not None:
                options = {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}}
                self.api.request("DELETE", f"pods/{self.name}", options)
            elif self.kill_at is None:
                self.kill_at = now + pod["metadata"]["deletionGracePeriodSeconds"]
                self.process.terminate()
            elif now > self.kill_at:
                self.process.kill()
        elif code is not None and self.spec["restartPolicy"] == "Never":
            self._report("Succeeded" if code == 0 else "Failed", False)
        elif code is not None and self.exited is None:
            self.exited = now
            self._report("Running", False)
        elif self.process is None and not self._initialize():
            self._report("Pending", False)
        elif self.process is None or (self.exited and now > self.exited + RESTART_DELAY_SECONDS):
            self.process = spawn(self.name, *self.inside(*self.container["command"]), env=self.environment)
            self.exited = None
        else:
            self._report("Running", self._probe())

    def destroy(self):
        """Ends the container and frees the address."""
        if self.process:
            self.process.kill()
            self.process.wait()
        run("ip", "netns", "delete", self.network)

    def _initialize(self):
        return all(
            subprocess.call(container["command"], env=self._environment(container), stderr=subprocess.DEVNULL) == 0
            for container in self.spec.get("initContainers", [])
        )

    def _environment(self, container):
        variables = {"KUBERNETES_SERVICE_HOST": ADDRESS, "KUBERNETES_SERVICE_PORT": str(PORT), "HOME": "/run"}
        variables |= {name: os.environ[name] for name in ("PATH", "DOTNET_ROOT") if name in os.environ}
        for source in container.get("envFrom", []):
            query = f"configmaps?fieldSelector=metadata.name={source['configMapRef']['name']}"
            for found in self.api.request("GET", query)["items"]:
                variables |= found.get("data", {})
        for variable in container.get("env", []):
            if secret := variable.get("valueFrom", {}).get("secretKeyRef"):
                entries = self.api.request("GET", f"secrets/{secret['name']}")["data"]
                variables[variable["name"]] = base64.b64decode(entries[secret["key"]]).decode()
            else:
                variables[variable["name"]] = self._translate(variable.get("value", self.name))
        return variables

    def _probe(self):
        if "readinessProbe" not in self.container:
            return False
        probe = self.container["readinessProbe"]["httpGet"]
        port = next(port["containerPort"] for port in self.container["ports"] if port["name"] == probe["port"])
        try:
            with urllib.request.urlopen(f"http://{self.address}:{port}{probe['path']}", timeout=3):
                return True
        except OSError:
            return False

    def _report(self, phase, is_ready):
        status = {"phase": phase, "conditions": [{"type": "Ready", "status": str(is_ready)}]}
        if status != self.status:
            self.api.request("PATCH", f"pods/{self.name}/status", {"status": status})
            self.status = status

    def _translate(self, text):
        """There is no container file system, so paths are redirected to the directories of the volumes."""
        flag, equals, value = text.replace("$(MEMBER)", self.name).rpartition("=")
        for path, directory in self.mounts.items():
            if value == path or value.startswith(path + "/"):
                return f"{flag}{equals}{directory}{value.removeprefix(path)}"
        return flag + equals + value

    def _volume(self, name):
        volume = next(volume for volume in self.spec["volumes"] if volume["name"] == name)
        directory, files = self.files / name, {}
        if claim := volume.get("persistentVolumeClaim"):
            uid = self.api.request("GET", f"persistentvolumeclaims/{claim['claimName']}")["metadata"]["uid"]
            directory = Path(f"volumes/{uid}").absolute()
        elif secret := volume.get("secret"):
            entries = self.api.request("GET", f"secrets/{secret['secretName']}")["data"]
            files = {key: base64.b64decode(value).decode() for key, value in entries.items()}
        elif "projected" in volume:
            token = self.api.request("POST", f"serviceaccounts/{self.spec['serviceAccountName']}/token", {"spec": {}})
            files = {"token": token["status"]["token"], "namespace": NAMESPACE, "ca.crt": self.api.ca_file.read_text()}
        directory.mkdir(parents=True, exist_ok=True)
        for file, text in files.items():
            (directory / file).write_text(text)
        return directory


class Node:
    """Keeps the simulated pods and their DNS records in step with the API."""

    def __init__(self, api):
        self.api, self.pods, self.listed = api, {}, []
        self._numbers, self._dns, self._records = itertools.count(10), None, None

    def sync(self):
        """Does one round of the work."""
        self.listed = self.api.request("GET", "pods")["items"]
        current = {pod["metadata"]["uid"]: pod for pod in self.listed}
        for uid in self.pods.keys() - current.keys():
            self.pods.pop(uid).destroy()
        for uid, pod in current.items():
            try:
                if uid not in self.pods:
                    self.pods[uid] = Pod(self.api, pod, next(self._numbers))
                self.pods[uid].sync(pod)
            except urllib.request.HTTPError as error:
                # The pod was deleted or replaced since it was listed.
                if error.code not in (404, 409):
                    raise
        self._publish_names()

    def ready(self, release):
        """Returns the pods that the client Service of a release would send clients to."""
        return [
            pod
            for pod in list(self.pods.values())
            if pod.spec.get("subdomain") == release
            and pod.kill_at is None
            and pod.status
            and pod.status["conditions"][0]["status"] == "True"
        ]

    def is_settled(self, name, size):
        """Returns whether a StatefulSet has this many pods, all of them ready and up to date."""
        return self.api.is_settled(name, size) and len(self.ready(name)) == size

    def _publish_names(self):
        records = []
        for pod in self.pods.values():
            if "subdomain" in pod.spec and time.monotonic() > pod.created + DNS_LAG_SECONDS:
                release = pod.spec["subdomain"]
                reverse = ".".join(reversed(pod.address.split("."))) + ".in-addr.arpa"
                # As in CoreDNS, each Service that selects a pod adds a reverse name.
                for name in f"{pod.name}.{release}", f"{pod.address.replace('.', '-')}.{release}-client":
                    records += [f"--address=/{name}.{SUFFIX}/{pod.address}", f"--ptr-record={reverse},{name}.{SUFFIX}"]
        if records != self._records:
            if self._dns:
                self._dns.terminate()
                self._dns.wait()
            options = "-d -C /dev/null --no-resolv --no-hosts --local=/local/ --local=/arpa/ --bind-interfaces"
            self._dns = spawn("dns", "dnsmasq", *options.split(), f"--listen-address={ADDRESS}", *records)
            self._records = records
