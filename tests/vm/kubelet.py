"""Makes the guest a Kubernetes node. The control plane and CoreDNS run beside it, because emulation is too slow."""

import json
import os
from pathlib import Path
from types import SimpleNamespace

from control_plane import ADDRESS, KUBE, PORT, ControlPlane, run, spawn
from guest import GUEST_ADDRESS

POD_NETWORK = "203.0.113.0/24"
VOLUMES = 8

COREFILE = f""". {{
    bind {ADDRESS}
    kubernetes cluster.local in-addr.arpa {{
        kubeconfig kubeconfig test
        ttl 30
    }}
    cache 30
}}"""
BRIDGE = {"type": "bridge", "isDefaultGateway": True, "ipam": {"type": "host-local", "subnet": POD_NETWORK}}
FILES = {
    "/etc/cni/net.d/10-pods.conflist": json.dumps({"cniVersion": "1.0.0", "name": "pods", "plugins": [BRIDGE]}),
    "/etc/containerd/config.toml": """
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni" }
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { SystemdCgroup = true, BinaryName = "crun" }
""",
    "/etc/kubelet.yaml": f"""
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {{ anonymous: {{ enabled: true }}, webhook: {{ enabled: false }} }}
authorization: {{ mode: AlwaysAllow }}
cgroupDriver: systemd
clusterDNS: [{ADDRESS}]
clusterDomain: cluster.local
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
""",
    "/etc/systemd/system/kubelet.service": f"""
[Unit]
After=containerd.service
[Service]
# This rule stands in for kube-proxy. It leads pods to the API server.
ExecStartPre=iptables -t nat -A PREROUTING -p tcp -d {ADDRESS} --dport 443 -j DNAT --to {ADDRESS}:{PORT}
ExecStart=/payload/kubelet --config=/etc/kubelet.yaml --kubeconfig=/etc/kubeconfig --housekeeping-interval=60s
Restart=always
[Install]
WantedBy=multi-user.target
""",
}

# There is no registry, so the image that holds a pod's namespaces is made from a static program.
IMPORT_IMAGES = """
cd "$(mktemp -d)"
tar -C /usr/bin -chf layer.tar catatonit
printf '{"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/catatonit", "-P"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:%.64s"]}}' "$(sha256sum layer.tar)" >image.json
echo '[{"Config": "image.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]' >manifest.json
tar -c * | ctr -n k8s.io images import -
ctr -n k8s.io images import /payload/image.tar
"""


class KubeletNode:
    """A cluster with the guest as its only node."""

    def __init__(self, guest):
        self.api = ControlPlane(
            [f"--service-cluster-ip-range={ADDRESS}/24", "--kubelet-preferred-address-types=InternalIP"],
            [
                "--controllers=endpointslice,persistentvolume-binder,root-ca-cert-publisher,nodelifecycle",
                "--root-ca-file=intermediate.crt",
                "--node-monitor-grace-period=10m",
                "--flex-volume-plugin-dir=plugins",
            ],
        )
        spawn(
            "scheduler", KUBE / "kube-scheduler", "--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0"
        )
        Path("Corefile").write_text(COREFILE)
        spawn("coredns", os.environ["COREDNS"])
        run("ip", "route", "add", POD_NETWORK, "via", GUEST_ADDRESS)

        guest.set_clock()
        for path, text in (FILES | {"/etc/kubeconfig": self.api.kubectl("config", "view", "--flatten")}).items():
            guest.write(path, text)
        guest.run(f"systemctl enable --now containerd\n{IMPORT_IMAGES}\nsystemctl enable --now kubelet")
        for number in range(VOLUMES):
            self._add_volume(guest, f"volume-{number}")
        guest.run("sync")
        for condition in "create", "condition=Ready":
            self.api.kubectl("wait", "node/guest", f"--for={condition}", "--timeout=5m")

    def ready(self, release):
        """Returns the pods to which the client Service of a release sends clients."""
        slices = f"/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name={release}-client"
        return [
            SimpleNamespace(address=endpoint["addresses"][0])
            for item in self.api.request("GET", slices)["items"]
            for endpoint in item["endpoints"] or []
            if endpoint["conditions"]["ready"]
        ]

    def _add_volume(self, guest, name):
        """The kubelet applies fsGroup to local volumes, and not to those of the type hostPath."""
        guest.run(f"mkdir /srv/{name}")
        any_node = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
        spec = {
            "capacity": {"storage": "16Gi"},
            "accessModes": ["ReadWriteOnce"],
            "local": {"path": f"/srv/{name}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [any_node]}},
        }
        self.api.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": spec})
