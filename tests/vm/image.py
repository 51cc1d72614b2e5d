"""Checks the container image under Docker, Compose and podman."""

import json
import re

from charts import ROOT
from control_plane import wait_for
from payload import IMAGE

ETCDCTL = "etcdctl --dial-timeout=30s --command-timeout=60s"
COMPOSE = "cd /srv/app; docker compose"
MEMBERS = "app-etcd1-1 app-etcd2-1 app-etcd3-1"


class ImageSteps:
    def __init__(self, guest):
        self.guest = guest
        guest.boot()
        guest.run("systemctl start docker; docker load </payload/image.tar")

    def run_the_command_of_the_manual(self):
        arguments = re.search("^docker run (.*)", (ROOT / "docs/guides/install.md").read_text(), re.MULTILINE)[1]
        self._start(f"--memory 256m {arguments}")
        assert self.guest.heap_limit_mib() == 192
        self.guest.run(f"docker exec one {ETCDCTL} put key value; docker stop one")
        assert self.guest.run("docker wait one") == "0"

    def reuse_the_volume_without_privileges(self):
        self._start(f"--network none --init --read-only --cap-drop ALL -v etcd:/var/lib/etcd {IMAGE}")
        assert self.guest.run(f"docker exec one {ETCDCTL} get key --print-value-only") == "value"

    def use_the_volume_of_etcds_guide_as_an_assigned_user(self):
        self._start(f"--network none --user 1000650000 -v /etcd-data {IMAGE} /usr/local/bin/etcd --data-dir /etcd-data")
        self.guest.run("docker rm -f one")

    def form_a_cluster_under_compose(self):
        self.guest.write("/srv/app/password", "secret\n")
        self.guest.run(f"cp /payload/compose.yaml /srv/app; {COMPOSE} up --wait")
        self.guest.run(f"docker exec app-etcd1-1 {ETCDCTL} --user root:secret put key value")
        assert "user name is empty" in self.guest.run(f"docker exec app-etcd2-1 {ETCDCTL} get key 2>&1 || true")

    def stop_all_members_within_the_grace_period(self):
        assert self.guest.run(f"{COMPOSE} stop; docker wait {MEMBERS}").split() == ["0"] * 3

    def recreate_the_containers(self):
        self.guest.run(f"{COMPOSE} down; {COMPOSE} up --wait")
        get = f"docker exec app-etcd3-1 {ETCDCTL} --user root:secret get key --print-value-only"
        assert self.guest.run(get) == "value"
        self.guest.run(f"{COMPOSE} down; systemctl stop docker.socket docker containerd")

    def run_under_podman(self):
        self.guest.run(f"podman load </payload/image.tar; podman image exists {IMAGE}-root")
        self.guest.run(f"podman run --pull=never -d --name one --network none -v etcd:/var/lib/etcd {IMAGE}")
        self.guest.wait_until("podman healthcheck run one")

    def _start(self, arguments):
        def is_healthy():
            # Polling with `docker inspect` would take most of the guest's CPU time.
            inspect = "curl -sS --unix-socket /run/docker.sock localhost/containers/one/json"
            state = json.loads(self.guest.run(inspect))["State"]
            assert state["Running"], state
            return state["Health"]["Status"] == "healthy"

        self.guest.run(f"docker rm -f one; docker run --pull=never -d --name one {arguments}")
        wait_for("the container is healthy", is_healthy)
