#!/usr/bin/env python3
"""Takes the Helm chart through its life under load, and checks that no acknowledged write is lost.

The API server and the controllers are real. There is no kubelet, container runtime, CoreDNS or kube-proxy: node.py
simulates them. Run this through `scripts/soak.sh chart`, as root. BIN names the directory with etcd, etcdctl and
etcdutl, KUBE the one with kube-apiserver, kube-controller-manager and kubectl, UPSTREAM the one with etcd's own
programs, and HELM the helm program. The argument `examples` or `load` runs only that half of the test.
"""

import pathlib
import re
import shutil
import subprocess
import sys
import time

from charts import CHART, released_chart
from control_plane import KUBECTL, NAMESPACE, PORT, ControlPlane, isolate, run, wait_for
from examples import Examples
from node import Node, create_network
from workload import Workload, create_secrets

BACKUP_VOLUME = (
    "extraVolumes[0].name=backups,extraVolumes[0].persistentVolumeClaim.claimName=backups,"
    "extraVolumeMounts[0].name=backups,extraVolumeMounts[0].mountPath=/backups"
)


class Lifecycle:
    """The steps of the test, which build on each other."""

    def __init__(self):
        self.api = ControlPlane()
        self.node = Node(self.api)
        self.load = Workload(self.node)
        self.release = "db"

    def install(self):
        storage = {"metadata": {"name": "growing"}, "provisioner": "test", "allowVolumeExpansion": True}
        self.api.request("POST", "/apis/storage.k8s.io/v1/storageclasses", storage)
        volume = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        self.api.request("POST", "persistentvolumeclaims", {"metadata": {"name": "backups"}, "spec": volume})
        self._install("backup.to=/backups/db,storage.className=growing", released_chart())
        self._settle(3)
        self.load.start(self.release)
        pod = self.node.ready(self.release)[0]
        run(*pod.inside("etcdctl", "endpoint", "health", "--command-timeout=1m"), env=pod.environment)

    def upgrade_from_0_2_0(self):
        pods, members = self._pod_ids(), self._member_ids()
        self._upgrade("replicas=3")
        self._until("all pods are replaced", lambda: self._at_most_one_is_down() and not pods & self._pod_ids())
        self._settle(3)
        assert members == self._member_ids(), "a member has lost its volume"

    def verify_the_backup_in_a_pod(self):
        pod = self.node.ready(self.release)[0]
        command = pod.inside("etcdutl", "backup", "verify", "/backups/db")
        assert "OK" in run(*command, env=pod.environment | {"TMPDIR": str(pod.mounts["/tmp"])})
        unwritable = pod.environment | {"TMPDIR": "/dev/null"}
        refused = subprocess.run(command, env=unwritable, capture_output=True, text=True, check=False)
        assert refused.returncode != 0 and "set TMPDIR" in refused.stderr, refused

    def grow_the_volumes(self):
        values, members = "storage.size=32Gi,quotaBytes=16Gi", self._member_ids()
        self.api.helm_refuses("--cascade=orphan", "upgrade", self.release, CHART, "--reuse-values", "--set", values)
        claims = [f"data-db-{ordinal}" for ordinal in range(3)]
        for claim in claims:
            self.api.request("PATCH", f"persistentvolumeclaims/{claim}/status", {"status": {"phase": "Bound"}})
        self.api.kubectl("patch", "pvc", *claims, "-p", '{"spec":{"resources":{"requests":{"storage":"32Gi"}}}}')
        self.api.kubectl("delete", "statefulset", self.release, "--cascade=orphan")
        self._upgrade(values)
        self._settle(3)
        assert members == self._member_ids(), "a member has lost its volume"

    def scale_up_to_five(self):
        before = self._pod_ids()
        self._upgrade("replicas=5")
        self._settle(5)
        assert before <= self._pod_ids(), "scaling restarted a pod"

    def scale_down_to_three(self):
        self.api.kubectl("scale", "statefulset", self.release, "--replicas=4")
        self._upgrade("replicas=3", "--force-conflicts")
        self._settle(3)

    def lose_a_volume(self):
        old = self._member_ids()["db-0"]
        self.api.request("DELETE", "persistentvolumeclaims/data-db-0")
        self.api.request("DELETE", "pods/db-0", {"gracePeriodSeconds": 0})
        self._until("db-0 has a new member ID", lambda: self._member_ids().get("db-0", old) != old)
        self._settle(3)

    def roll_a_broken_template_and_then_a_good_one(self):
        before = self._pod_ids()
        self._upgrade("extraArgs={--no-such-flag}")
        self._until("a pod is replaced", lambda: self._pod_ids() - before)
        deadline = time.monotonic() + 15
        self._until("the leader has had time to replace another pod", lambda: time.monotonic() > deadline)
        assert len(before & self._pod_ids()) == 2, "a second member was taken down"

        self._upgrade("extraArgs={--backup-interval=1s}")
        self._until("all pods are replaced", lambda: self._at_most_one_is_down() and not before & self._pod_ids())
        self._settle(3)

    def scale_down_to_one_during_an_api_outage(self):
        pods = self.node.ready(self.release)
        rule = ["ipproto", "tcp", "dport", str(PORT), "prohibit"]
        for pod in pods:
            run("ip", "-n", pod.network, "rule", "add", *rule)
        self._upgrade("replicas=1")
        self._until("two pods are told to stop", lambda: sum(pod.kill_at is not None for pod in pods) == 2)
        deadline = time.monotonic() + 20
        self._until("their requests have timed out", lambda: time.monotonic() > deadline)
        assert all(pod.process.poll() is None for pod in pods), "a surplus pod has exited without its removal"
        for pod in pods:
            run("ip", "-n", pod.network, "rule", "delete", *rule)
        self._settle(1)

    def scale_up_over_one_old_and_one_empty_volume(self):
        self.api.request("DELETE", "persistentvolumeclaims/data-db-2")
        self._upgrade("replicas=3")
        self._settle(3)

    def restore_into_a_new_release(self):
        self.load.stop()
        self._upgrade("replicas=0")
        self._until("all pods are gone", lambda: not self.node.listed)
        self.release = "copy"
        self._install("replicas=0,restore.from=/backups/db")
        job = f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs/copy-restore"
        self._until("the restore has succeeded", lambda: self.api.request("GET", job)["status"].get("succeeded"))
        self._upgrade("replicas=3,restore.from=")
        self._settle(3)

    def lose_all_volumes_and_install_again(self) -> None:
        self._upgrade("replicas=0")
        self.release = "lost"
        self._install("replicas=3")
        self._settle(3)
        self._until("the cluster is recorded", lambda: self.api.request("GET", "configmaps/lost-formed").get("data"))
        self._upgrade("replicas=0")
        self._delete_volumes()
        self._upgrade("replicas=3")
        logs = [pathlib.Path(f"lost-{ordinal}.log") for ordinal in range(3)]
        self._until("all members wait", lambda: all(log.read_text().count("waiting to join") > 1 for log in logs))
        assert not self.node.ready(self.release), "an empty cluster has started"

        self.api.helm("uninstall", self.release)
        self._delete_volumes()
        self.api.kubectl("delete", "secret", "lost-server", "lost-peer")
        self._install("replicas=3")
        self._settle(3)

    def run_the_kubectl_commands_of_doctor(self):
        (source,) = pathlib.Path(__file__).resolve().parents[2].glob("src/**/KubernetesChecks.cs")
        commands = re.findall(r'"(kubectl .*)"', source.read_text())
        assert commands, f"{source} suggests no command"
        for command in commands:
            run("bash", "-o", "pipefail", "-c", command.replace("kubectl", f"{KUBECTL} --kubeconfig=kubeconfig"))

    def check_writes(self):
        (lost,) = self._until("the keys are read", lambda: [self.load.lost(self.release)])
        assert not lost, f"{len(lost)} acknowledged writes are lost"

    def _delete_volumes(self) -> None:
        self._until("all pods are gone", lambda: not self.node.listed)
        self.api.kubectl("delete", "pvc", f"--selector=app={self.release}")

    def _install(self, values, chart=CHART):
        create_secrets(self.api, self.release)
        tls = f"tls.serverSecret={self.release}-server,tls.peerSecret={self.release}-peer"
        self.api.helm("install", self.release, chart, "--set", f"{tls},{BACKUP_VOLUME},{values}")

    def _upgrade(self, values, *flags):
        self.api.helm("upgrade", self.release, CHART, "--reuse-values", "--set", values, *flags)

    def _until(self, what, condition):
        return wait_for(what, lambda: self.node.sync() or condition())

    def _settle(self, size):
        def is_settled():
            members = self._members()
            assert sum(member.get("isLearner", False) for member in members) <= 1, "there are several learners"
            return len(members) == size and self.node.is_settled(self.release, size)

        self._until(f"{size} members are ready and up to date", is_settled)

    def _at_most_one_is_down(self):
        running = [pod for pod in self.node.pods.values() if pod.kill_at is None and pod.exited is None]
        assert len(running) >= 2, "two members are down"
        return True

    def _members(self):
        return self.load.call(self.release, "cluster/member/list", {"linearizable": True})["members"]

    def _member_ids(self):
        return {member.get("name"): member["ID"] for member in self._members()}

    def _pod_ids(self):
        return {pod["metadata"]["uid"] for pod in self.node.listed}


def run_examples(test):
    examples = Examples(test.api, test.node)
    for step in (
        examples.run_under_a_parent_chart_with_an_assigned_user,
        examples.upgrade_a_dependency_from_0_2_0,
        examples.move_from_bitnami_under_argo_cd,
    ):
        began = time.monotonic()
        step()
        print(f"{step.__name__}: {time.monotonic() - began:.0f} s", flush=True)


def run_under_load(test):
    for step in (
        test.install,
        test.upgrade_from_0_2_0,
        test.grow_the_volumes,
        test.scale_up_to_five,
        test.scale_down_to_three,
        test.lose_a_volume,
        test.roll_a_broken_template_and_then_a_good_one,
        test.scale_down_to_one_during_an_api_outage,
        test.scale_up_over_one_old_and_one_empty_volume,
        test.restore_into_a_new_release,
        test.verify_the_backup_in_a_pod,
        test.run_the_kubectl_commands_of_doctor,
    ):
        began = time.monotonic()
        step()
        test.check_writes()
        writes = f"{len(test.load.acknowledged)} writes acknowledged, {test.load.failed} failed, none lost"
        print(f"{step.__name__}: {time.monotonic() - began:.0f} s; {writes}", flush=True)
    assert test.load.acknowledged, "no write was acknowledged"
    test.lose_all_volumes_and_install_again()


def main():
    if sys.argv[1:] not in ([], ["examples"], ["load"]):
        sys.exit(__doc__)
    work = isolate("chart")
    create_network()
    test = Lifecycle()
    for name, half in ("examples", run_examples), ("load", run_under_load):
        if sys.argv[1:] in ([], [name]):
            half(test)
    shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()
