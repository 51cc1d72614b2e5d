"""An operator who runs an earlier release of netcd through losses and repairs, and upgrades it at a random step."""

import json
import pathlib
import shutil
import tarfile
import threading
from collections.abc import Callable

from deployment import Deployment, Failure, Member, until
from steps import Operator

NOT_MARKERS = {"snap", "wal", "page-checksums", "key-index", "markers"}
RECORD_FRAME = {"version", "wal", "owner", "crc"}


def markers_in(member: pathlib.Path) -> set[str]:
    """Returns the names of the markers in a member directory, whether they have files or lines in the record."""
    record = member / "markers"
    lines = record.read_text().splitlines() if record.exists() else []
    files = {path.name for path in member.iterdir() if not path.suffix}
    return (files - NOT_MARKERS) | ({line.split()[0] for line in lines} - RECORD_FRAME)


class Samples:
    """Keeps the directory of a stopped member whenever it has a marker that no sample of its release has yet."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.lock = folder, threading.Lock()

    def offer(self, release: str, member: pathlib.Path) -> None:
        with self.lock:
            names = [path.name.removesuffix(".tar.gz") for path in self.folder.glob(f"{release}+*")]
            found = markers_in(member)
            if found - {marker for name in names for marker in name.split("+")}:
                name = "+".join([release, *sorted(found)])
                with tarfile.open(self.folder / f"{name}.tar.gz", "w:gz") as archive:
                    archive.add(member.parent, name, recursive=False)
                    archive.add(member, f"{name}/member", filter=lambda each: None if ".tmp" in each.name else each)


class Upgrader(Operator):
    def __init__(
        self,
        seed: int,
        cluster: Deployment,
        old: pathlib.Path,
        new: pathlib.Path,
        previous: pathlib.Path,
        samples: Samples | None,
    ) -> None:
        super().__init__(seed, cluster, old, new)
        self.programs, self.previous, self.samples = old, previous, samples

    def work(self, count: int) -> None:
        before = self.random.randint(1, count)
        self.take(self.bootstrap)
        self.take_any(before)
        self.take(self.upgrade)
        self.take_any(count - before)
        if self.random.random() < 0.5:
            self.take(self.go_back)
            self.take_any(1)
            self.take(self.upgrade)

    def take_any(self, count: int) -> None:
        for _ in range(count):
            self.take(self.random.choice(self.possible()))

    def possible(self) -> list[Callable[[], None]]:
        size = len(self.members)
        steps = [self.restart_one, self.restart_all, self.set_password, self.restore_all]
        steps += [self.restore_backup] if "ETCD_BACKUP_TO" in self.cluster.variables else []
        steps += [self.add] * 4 if size < 3 else []
        steps += [self.take_over] * 2 if size > 1 else []
        steps += [self.force] if size > 1 and not self.members[0].was_forced else []
        steps += [self.lose_volume] * 5 + [self.repair] * 2 + [self.replace, self.misname_takeover] if size > 2 else []
        return steps

    def take(self, step: Callable[[], None]) -> None:
        super().take(step)
        until("the members have the same hash", self.have_equal_hashes)

    def have_equal_hashes(self) -> bool:
        reports = [json.loads(self.cluster.ask(member, "endpoint", "hashkv", "-w", "json")) for member in self.members]
        return len({(each["HashKV"]["header"]["revision"], each["HashKV"]["hash"]) for (each,) in reports}) == 1

    def bootstrap(self) -> None:
        variables = self.cluster.variables
        variables[self.random.choice(["ETCD_AUTO_JOIN", "ETCD_AUTO_REJOIN"])] = "true"
        variables["ETCD_AUTO_PROMOTE_LEARNERS"] = "true"
        variables["ETCD_AUTO_COMPACTION_RETENTION"] = self.random.choice(["0", "20s"])
        if self.random.random() < 0.5:
            variables["ETCD_BACKUP_TO"] = "backups"
        self.members += [self.cluster.lay_out(self.programs) for _ in range(self.random.choice([3, 3, 3, 5]))]
        for member in self.members:
            member.peers = self.cluster.initial_cluster()

    def upgrade(self) -> None:
        self.move_to(self.new)

    def go_back(self) -> None:
        self.move_to(self.previous)

    def move_to(self, programs: pathlib.Path) -> None:
        """Changes the release of one member at a time, sometimes with another step in between, or of all at once."""
        self.programs = programs
        at_once = self.random.random() < 0.4
        self.done.append("(all at once)" if at_once else "(one at a time)")
        while left := [member for member in self.members if member.programs != programs]:
            identities = self.member_ids()
            for member in left if at_once else [self.random.choice(left)]:
                member.stop(gracefully=self.random.random() < 0.7)
                if self.samples and member.programs != self.new:
                    self.samples.offer(member.programs.name, self.cluster.folder / member.name / "member")
                member.programs = programs
                self.cluster.require(programs / "etcd", "check", *self.cluster.settings(member))
            self.cluster.serve(*self.members)
            if self.member_ids() != identities:
                raise Failure("the change of the release has replaced a member")
            if len(left) > 1 and not at_once and self.random.random() < 0.15:
                self.take_any(1)

    def listed(self) -> list[dict]:
        return json.loads(self.cluster.ask(self.members[0], "member", "list", "-w", "json"))["members"]

    def member_ids(self) -> set[int]:
        return {each["ID"] for each in self.listed()}

    def add(self, promotes: bool = True) -> None:
        """A member with --auto-join adds itself, as in the chart. Learners are promoted automatically."""
        at, identities = self.members[0], self.member_ids()
        if at.was_forced:
            self.restart(at)
        member = self.cluster.lay_out(self.programs)
        if "ETCD_AUTO_JOIN" not in self.cluster.variables:
            request = ["member", "add", member.name, f"--peer-urls={member.peer_url}", "--learner"]
            self.cluster.insist(at, *request, unless="unhealthy cluster")
        self.members.append(member)
        self.join(member, identities)

    def lose_volume(self) -> None:
        member, identities = self.random.choice(self.members[1:]), self.member_ids()
        member.stop()
        shutil.rmtree(self.cluster.folder / member.name)
        self.set_aside[member.name] = set()
        self.join(member, identities)

    def join(self, member: Member, earlier: set[int]) -> None:
        member.peers = self.cluster.initial_cluster()
        member.state = "new" if "ETCD_AUTO_JOIN" in self.cluster.variables else "existing"
        self.cluster.start(member)

        def is_voter() -> bool:
            voters = {each["ID"] for each in self.listed() if not each.get("isLearner")}
            return len(voters) == len(self.members) and voters != earlier

        until(f"{member.name} is a voter", is_voter)

    def repair(self) -> None:
        member = self.random.choice(self.members[1:])
        member.stop(gracefully=True)
        with (self.cluster.folder / member.name / "member/snap/db").open("r+b") as database:
            database.write(b"damaged!" * 1024)
        self.cluster.serve(member)
        self.set_aside[member.name] = self.find_set_aside(member)

    def take_over(self) -> None:
        kept = self.random.randint(1, len(self.members) // 2)
        lost = ",".join(self.cluster.id_of(member, self.members[0]) for member in self.members[kept:])
        self.restart_all()
        del self.members[kept:]
        for member in self.members:
            self.cluster.start(member, f"--take-over-from={lost}", "--take-over-accept-loss")

    def misname_takeover(self) -> None:
        """A takeover from a member that responds is refused, and the member remembers that."""
        member = self.members[-1]
        other = self.cluster.id_of(self.members[0], member)
        member.stop(gracefully=True)
        self.cluster.start(member, f"--take-over-from={other}")

    def restore_all(self) -> None:
        super().restore_all()
        self.continue_after_restore()

    def restore_backup(self) -> None:
        at, location = self.members[0], self.cluster.variables["ETCD_BACKUP_TO"]
        revision = json.loads(self.cluster.ask(at, "get", "any", "-w", "json"))["header"]["revision"]
        restore = [self.programs / "etcdutl", "restore", location, f"--revision={revision}"]
        until("the backup has the newest write", lambda: self.cluster.run(*restore, "--data-dir=trial").returncode == 0)
        shutil.rmtree(self.cluster.folder / "trial")
        self.restart_all()
        for member in self.members:
            shutil.rmtree(self.cluster.folder / member.name)
            member.peers = self.cluster.initial_cluster()
            self.cluster.require(*restore, *member.identity())
        self.continue_after_restore()

    def continue_after_restore(self) -> None:
        self.set_aside.clear()
        if "ETCD_BACKUP_TO" in self.cluster.variables:
            self.cluster.variables["ETCD_BACKUP_TO"] += "-restored"
