"""Checks the Helm chart on a real kubelet, with mutual TLS and a client that writes throughout."""

from charts import CHART
from control_plane import wait_for
from kubelet import KubeletNode
from workload import Workload, create_secrets

RELEASE = "db"
TIMEOUT_SECONDS = 1200


class ChartSteps:
    def __init__(self, guest):
        guest.boot()
        self.guest, self.node = guest, KubeletNode(guest)
        self.api, self.load = self.node.api, Workload(self.node, pause_seconds=3)

    def install(self):
        create_secrets(self.api, RELEASE)
        self.guest.set_clock()
        tls = f"tls.serverSecret={RELEASE}-server,tls.peerSecret={RELEASE}-peer"
        self.api.helm("install", RELEASE, CHART, "--set", f"image.pullPolicy=Never,{tls}")
        self.load.start(RELEASE)
        self._settle(3)
        self.api.kubectl("exec", "db-0", "--", "etcdctl", "--dial-timeout=1m", "--command-timeout=1m", "member", "list")

    def lose_a_volume(self):
        before = self._voters()
        self.api.kubectl("delete", "pvc/data-db-0", "pod/db-0")
        wait_for("db-0 has a new member ID", lambda: self._voters() - before, TIMEOUT_SECONDS)
        self._settle(3)

    def roll_out_a_memory_limit(self):
        before = self._voters()
        self._upgrade("resources.limits.memory=1Gi", 3)
        assert self._voters() == before, "a member has lost its volume"

    def scale_up_to_five(self):
        self._upgrade("replicas=5", 5)

    def scale_down_to_three(self):
        self._upgrade("replicas=3", 3)

    def cut_the_power_of_the_node(self):
        self.guest.cut_power()
        self.guest.boot()
        # Until the kubelet reports again, the pods appear to be ready.
        self._await_write()
        self._settle(3)

    def uninstall(self):
        self.load.stop()
        self.api.helm("uninstall", RELEASE)
        wait_for("all pods have stopped by themselves", lambda: not self.api.request("GET", "pods")["items"], 100)

    def _upgrade(self, values, size):
        self.api.helm("upgrade", RELEASE, CHART, "--reuse-values", "--set", values)
        self._settle(size)

    def _settle(self, size):
        wait_for(f"{size} members are ready", lambda: self.api.is_settled(RELEASE, size), TIMEOUT_SECONDS)
        wait_for(f"{size} members vote", lambda: len(self._voters()) == size)
        self._await_write()
        (lost,) = wait_for("the keys are read", lambda: [self.load.lost(RELEASE)])
        assert not lost, f"{len(lost)} acknowledged writes are lost"

    def _await_write(self):
        before = len(self.load.acknowledged)
        wait_for("a write succeeds", lambda: len(self.load.acknowledged) > before, TIMEOUT_SECONDS)

    def _voters(self):
        listed = wait_for("a member responds", lambda: self.load.call(RELEASE, "cluster/member/list", {}))
        return {member["ID"] for member in listed["members"] if not member.get("isLearner")}
