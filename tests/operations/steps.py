"""The steps of an operator who makes no mistake. Each is harmless on etcd, and follows a common deployment tool."""

import base64
import json
import pathlib
import random
import re
import secrets
import shutil
import subprocess
from collections.abc import Callable

from deployment import Deployment, Failure, Member

ALARMS = re.compile(r"different (keys|users)|refusing to|\"level\":\"(fatal|panic)\"|Unhandled exception")


class Operator:
    def __init__(self, seed: int, cluster: Deployment, old: pathlib.Path, new: pathlib.Path) -> None:
        self.random, self.cluster, self.old, self.new = random.Random(seed), cluster, old, new
        self.members = cluster.members
        self.programs = self.random.choice([old, new])
        self.can_return = self.programs == old and old.name.startswith("3.5")
        self.writes = 0
        self.has_role = False
        self.done: list[str] = []

        # What each member has moved aside after damage that a step has caused.
        self.set_aside: dict[str, set[pathlib.Path]] = {}

    def work(self, count: int) -> None:
        self.take(self.bootstrap)
        for _ in range(count):
            self.take(self.random.choice(self.possible()))
        if self.programs == self.old:
            self.take(self.migrate)

    def possible(self) -> list[Callable[[], None]]:
        size, is_open = len(self.members), not self.cluster.password
        steps = [self.restart_one, self.restart_all, self.provision, self.set_password, self.restore_all]
        steps += [self.rotate_backup_key, self.fail_over_twice]
        steps += [self.move_to_tls if self.cluster.scheme == "http" else self.rotate_certificate]
        steps += [self.migrate] * 3 if self.programs == self.old or self.can_return else []
        steps += [self.add] * 2 if size < 4 else []
        steps += [self.remove, self.replace, self.force] if size > 1 else []
        steps += [self.rescue_last_survivor] if size > 1 and is_open else []
        steps += [self.try_with_old_variable] * 2 if size > 2 and is_open else []
        return steps

    def take(self, step: Callable[[], None]) -> None:
        self.done.append(step.__name__)
        step()
        self.cluster.serve(*self.members)
        self.writes += 1
        self.cluster.insist(self.members[0], "put", f"/key/{self.writes}", "value")
        for member in self.members:
            listed = self.cluster.ask(member, "get", "--prefix", "/key/", "--keys-only", "-w", "json")
            if (count := json.loads(listed)["count"]) != self.writes:
                raise Failure(f"{member.name} has {count} of {self.writes} keys")
            log = (self.cluster.folder / f"{member.name}.log").read_text()
            if alarm := next((line for line in log.splitlines() if ALARMS.search(line)), None):
                raise Failure(f"{member.name} has logged {alarm[:400]}")
            if self.find_set_aside(member) - self.set_aside.get(member.name, set()):
                raise Failure(f"{member.name} has set data aside")

    def find_set_aside(self, member: Member) -> set[pathlib.Path]:
        data = self.cluster.folder / member.name
        return {path for kind in ("damaged", "divergent", "removed") for path in data.glob(f"{kind}/*")}

    def bootstrap(self) -> None:
        if self.random.random() < 0.3:
            self.write_backup_key()
            self.cluster.variables = {"ETCD_BACKUP_TO": "backups", "ETCD_BACKUP_KEY_FILE": "backup.key"}
        self.members += [self.cluster.lay_out(self.programs) for _ in range(self.random.choice([1, 2, 3, 3, 3]))]
        if self.random.random() < 0.3:
            self.done.append("(beside the unused member of a package)")
            for member in self.members:
                member.peers = f"{member.name}={member.peer_url}"
                self.cluster.start(member, data=f"{member.name}/default", ETCD_BACKUP_TO="", ETCD_BACKUP_KEY_FILE="")
                self.cluster.serve(member)
                member.stop(gracefully=True)
        for member in self.members:
            member.peers = self.cluster.initial_cluster()

    def restart(self, member: Member) -> None:
        member.stop(gracefully=self.random.random() < 0.5)
        self.cluster.serve(member)

    def restart_one(self) -> None:
        self.restart(self.random.choice(self.members))

    def restart_all(self) -> None:
        for member in self.members:
            member.stop()

    def provision(self) -> None:
        at = self.members[-1]
        if not self.has_role:
            self.cluster.insist(at, "role", "add", "app")
            self.has_role = True
        for key in [["/a"], *(["--prefix", f"/{letter}"] for letter in "abcdefghijkl")]:
            self.cluster.insist(at, "role", "grant-permission", "app", "read", *key)

        # Which releases refuse a reversed range differs, but all members must end up with the same role.
        self.cluster.run(*self.cluster.etcdctl(at, "role", "grant-permission", "app", "read", "/z", "/y"))

    def set_password(self) -> None:
        at, password = self.members[0], self.random.choice(["first", "second"])
        if self.cluster.password:
            command = self.cluster.etcdctl(at, "user", "passwd", "root", "--interactive=false")
            subprocess.run(
                command, cwd=self.cluster.folder, input=password + "\n", text=True, capture_output=True, check=True
            )
        else:
            self.cluster.ask(at, "user", "add", f"root:{password}")
            self.cluster.ask(at, "auth", "enable")
        self.cluster.password = password

    def migrate(self) -> None:
        self.programs = self.new if self.programs == self.old else self.old
        for member in self.members:
            self.provision()
            member.programs = self.programs
            self.restart(member)
            self.cluster.serve(*self.members)

    def add(self, promotes: bool = True) -> None:
        at = self.members[0]
        if at.was_forced and len(self.members) > 1:
            # From three voters on, only a start without the flag shows that it has been removed.
            self.restart(at)
        is_learner = not promotes or self.random.random() < 0.5
        member = self.cluster.lay_out(self.programs)
        request = ["member", "add", member.name, f"--peer-urls={member.peer_url}", *["--learner"] * is_learner]
        self.cluster.insist(at, *request, unless="unhealthy cluster")
        self.members.append(member)
        member.state, member.peers = "existing", self.cluster.initial_cluster()
        if promotes:
            self.cluster.start(member)
            if is_learner:
                self.cluster.insist(at, "member", "promote", self.cluster.id_of(member, at), unless="in sync")
            self.cluster.serve(*self.members)

    def remove(self) -> None:
        member = self.members.pop(self.random.randrange(len(self.members)))
        at = self.members[0]
        self.cluster.insist(at, "member", "remove", self.cluster.id_of(member, at), unless="unhealthy cluster")
        member.stop()

    def replace(self) -> None:
        self.remove()
        self.cluster.serve(*self.members)
        self.add()

    def lose_others(self) -> Member:
        for member in self.members[1:]:
            member.stop()
        del self.members[1:]
        return self.members[0]

    def force(self) -> None:
        survivor = self.lose_others()
        survivor.stop(gracefully=True)
        self.cluster.start(survivor, "--force-new-cluster")
        self.cluster.serve(survivor)

    def fail_over_twice(self) -> None:
        self.force()
        self.add(promotes=self.random.random() < 0.5)
        self.force()

    def restore_all(self) -> None:
        programs = self.programs
        self.cluster.require(*self.cluster.etcdctl(self.members[0], "snapshot", "save", "saved.db", programs=programs))
        self.restart_all()
        self.can_return &= programs == self.old
        tool = programs / "etcdutl" if (programs / "etcdutl").exists() else programs / "etcdctl"
        for member in self.members:
            shutil.rmtree(self.cluster.folder / member.name)
            member.peers = self.cluster.initial_cluster()
            self.cluster.require(tool, "snapshot", "restore", "saved.db", *member.identity())

    def rescue_last_survivor(self) -> None:
        self.lose_others()
        self.restore_all()

    def try_with_old_variable(self) -> None:
        member = self.members[-1]
        member.stop(gracefully=True)
        self.cluster.start(member, ETCD_ROOT_PASSWORD="left-over")

        # The trial may fail, as long as it leaves the other members and their clients alone.
        try:
            self.cluster.serve(member)
        except Failure:
            if member.process and member.process.poll() is None:
                raise
        member.stop()
        (self.cluster.folder / f"{member.name}.log").write_text("")

    def move_to_tls(self) -> None:
        """Follows "Move a running cluster to TLS" in docs/guides/security.md."""
        self.cluster.issue_certificate()
        for member in self.members:
            member.schemes = ["http", "https"]
            self.restart(member)
        for member in self.members:
            url = member.url("peer", "https")
            self.cluster.insist(member, "member", "update", self.cluster.id_of(member, member), f"--peer-urls={url}")
        self.cluster.scheme = "https"
        for member in self.members:
            member.peer_scheme, member.schemes = "https", ["https"]
            self.restart(member)

    def rotate_certificate(self) -> None:
        self.cluster.issue_certificate()
        self.restart_one()

    def write_backup_key(self) -> None:
        (self.cluster.folder / "next.key").write_bytes(base64.b64encode(secrets.token_bytes(32)))
        (self.cluster.folder / "next.key").replace(self.cluster.folder / "backup.key")

    def rotate_backup_key(self) -> None:
        self.write_backup_key()
