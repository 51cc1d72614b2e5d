"""A cluster of real processes on loopback addresses, whose members run etcd or netcd."""

import dataclasses
import json
import os
import pathlib
import secrets
import socket
import subprocess
import time
from collections.abc import Callable

PATIENCE = 60
ENVIRONMENT = {k: v for k, v in os.environ.items() if not k.startswith("ETCD") and not k.lower().endswith("_proxy")}


class Failure(Exception):
    """A step did not do what it does on etcd."""


def until(what: str, test: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE
    while not test():
        if time.monotonic() > end:
            raise Failure(f"timed out until {what}")
        time.sleep(0.2)


def free_port(host: str) -> int:
    with socket.socket() as probe:
        probe.bind((host, 0))
        return probe.getsockname()[1]


@dataclasses.dataclass(eq=False)
class Member:
    name: str
    host: str
    programs: pathlib.Path
    peer_scheme: str
    # It listens with each of these schemes, and clients use the last one.
    schemes: list[str]
    state: str = "new"
    peers: str = ""
    process: subprocess.Popen[bytes] | None = None
    was_forced: bool = False
    ports: dict[tuple[str, str], int] = dataclasses.field(default_factory=dict)

    def url(self, side: str, scheme: str) -> str:
        while (side, scheme) not in self.ports:
            if (port := free_port(self.host)) not in self.ports.values():
                self.ports[side, scheme] = port
        return f"{scheme}://{self.host}:{self.ports[side, scheme]}"

    @property
    def peer_url(self) -> str:
        return self.url("peer", self.peer_scheme)

    def identity(self, data: str = "") -> list[str]:
        return [
            f"--name={self.name}",
            f"--data-dir={data or self.name}",
            f"--initial-advertise-peer-urls={self.peer_url}",
            f"--initial-cluster={self.peers}",
        ]

    def stop(self, gracefully: bool = False) -> None:
        if self.process:
            (self.process.terminate if gracefully else self.process.kill)()
            self.process.wait(PATIENCE)
            self.process = None


class Deployment:
    """Starts members and talks to them with the etcdctl of a folder."""

    def __init__(self, folder: pathlib.Path, client: pathlib.Path) -> None:
        self.folder, self.client = folder, client
        self.network = f"127.{1 + secrets.randbelow(250)}.{secrets.randbelow(250)}"
        self.members: list[Member] = []
        self.everyone: list[Member] = []
        self.variables: dict[str, str] = {}
        self.password = ""
        self.scheme = "http"

    def lay_out(self, programs: pathlib.Path) -> Member:
        number = len(self.everyone) + 1
        self.everyone.append(Member(f"m{number}", f"{self.network}.{number}", programs, self.scheme, [self.scheme]))
        return self.everyone[-1]

    def initial_cluster(self) -> str:
        return ",".join(f"{member.name}={member.peer_url}" for member in self.members)

    def settings(self, member: Member, data: str = "") -> list[str]:
        clients, peers = (",".join(member.url(side, each) for each in member.schemes) for side in ("client", "peer"))
        settings = [f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}", "--bcrypt-cost=4"]
        settings += [f"--listen-peer-urls={peers}", f"--initial-cluster-state={member.state}"]
        if "https" in member.schemes:
            files = ["cert-file=member.crt", "key-file=member.key", "trusted-ca-file=ca.crt", "client-cert-auth"]
            settings += [prefix + setting for prefix in ("--", "--peer-") for setting in files]
        return [*member.identity(data), *settings]

    def start(self, member: Member, *flags: str, data: str = "", **variables: str) -> None:
        member.was_forced = "--force-new-cluster" in flags
        with (self.folder / f"{member.name}.log").open("a") as log:
            member.process = subprocess.Popen(
                [member.programs / "etcd", *self.settings(member, data), *flags],
                cwd=self.folder,
                env=ENVIRONMENT | self.variables | variables,
                stdout=log,
                stderr=log,
            )

    def run(self, *command: str | pathlib.Path) -> subprocess.CompletedProcess[str]:
        environment = ENVIRONMENT | (self.variables if pathlib.Path(command[0]).name == "etcd" else {})
        return subprocess.run(
            command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False
        )

    def require(self, *command: str | pathlib.Path) -> str:
        result = self.run(*command)
        if result.returncode != 0:
            said = result.stdout + result.stderr
            raise Failure(f"{' '.join(map(str, command))}: status {result.returncode}: {said[-400:]}")
        return result.stdout

    def etcdctl(self, member: Member, *words: str, programs: pathlib.Path | None = None) -> list[str | pathlib.Path]:
        """Returns the command line for a request to a member."""
        flags = [f"--endpoints={member.url('client', member.schemes[-1])}", "--dial-timeout=10s"]
        flags += [f"--user=root:{self.password}"] if self.password else []
        flags += ["--cacert=ca.crt", "--cert=member.crt", "--key=member.key"] if "https" in member.schemes else []
        return [(programs or self.client) / "etcdctl", *flags, *words]

    def ask(self, member: Member, *words: str) -> str:
        return self.require(*self.etcdctl(member, *words))

    def insist(self, member: Member, *words: str, unless: str = "") -> None:
        """Repeats a request while it fails with the text `unless`, which by default is any failure."""

        def is_done() -> bool:
            if member.process is None or member.process.poll() is not None:
                last = (self.folder / f"{member.name}.log").read_text().splitlines()[-1]
                raise Failure(f"{member.name} has exited: {last[-500:]}")
            result = self.run(*self.etcdctl(member, *words))
            if result.returncode != 0 and unless not in result.stderr:
                raise Failure(f"{' '.join(words)}: {result.stderr[-400:]}")
            return result.returncode == 0

        until(f"{member.name} accepts `{' '.join(words)}`", is_done)

    def serve(self, *members: Member) -> None:
        for member in members:
            if member.process is None:
                self.start(member)
        for member in members:
            until(f"{member.name} listens", lambda member=member: self.listens(member))
            self.insist(member, "get", "any")

    @staticmethod
    def listens(member: Member) -> bool:
        with socket.socket() as probe:
            has_exited = member.process is None or member.process.poll() is not None
            return has_exited or probe.connect_ex((member.host, member.ports["client", member.schemes[-1]])) == 0

    def id_of(self, member: Member, at: Member) -> str:
        listed = json.loads(self.ask(at, "member", "list", "-w", "json"))["members"]
        return next(f"{each['ID']:x}" for each in listed if member.peer_url in each["peerURLs"])

    def issue_certificate(self) -> None:
        """Replaces the certificate that all members and clients share. Its key stays, so both files always match."""
        request = ["openssl", "req", "-x509", "-days", "90"]
        if not (self.folder / "ca.crt").exists():
            for name in ("ca", "member"):
                self.require("openssl", "ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out", f"{name}.key")
            self.require(*request, "-key", "ca.key", "-out", "ca.crt", "-subj", "/CN=ca")
        names = ",".join(["IP:127.0.0.1", *(f"IP:{self.network}.{number}" for number in range(1, 40))])
        request += [
            "-key",
            "member.key",
            "-out",
            "next.crt",
            "-subj",
            "/O=members",
            "-CA",
            "ca.crt",
            "-CAkey",
            "ca.key",
        ]
        self.require(*request, "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE")
        (self.folder / "next.crt").replace(self.folder / "member.crt")
