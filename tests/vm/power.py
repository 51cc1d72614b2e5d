"""Checks that a single member has every acknowledged write after a power cut, on real file systems."""

import base64
import functools
import hashlib
import http.client
import itertools
import json
import random
import socket
import time
from concurrent.futures import ThreadPoolExecutor

from control_plane import wait_for
from guest import GUEST_ADDRESS
from volatile_disk import QEMU_OPTIONS, VolatileDisk

CUTS, WRITERS, KEYS_PER_WRITER = 9, 4, 40
NO_FSYNC = "--unsafe-no-fsync"
URL = f"http://{GUEST_ADDRESS}:2379"


class LostWrites(AssertionError):
    """The member has started without some acknowledged writes."""


def encode(data):
    return base64.b64encode(data).decode()


def value_of(key, version):
    """Values cannot be compressed, and range from a part of a page to ten pages."""
    digest = hashlib.shake_128(f"{key} {version}".encode())
    return encode(digest.digest([50, 900, 6000, 40000][digest.digest(1)[0] % 4]))


class Client:
    """One connection to the JSON gateway."""

    def __init__(self):
        self._connection = http.client.HTTPConnection(GUEST_ADDRESS, 2379, timeout=60)

    def call(self, path, **body):
        self._connection.request("POST", f"/v3/{path}", json.dumps(body))
        response = self._connection.getresponse()
        result = json.load(response)
        if response.status != 200:
            raise OSError(result)
        return result

    def repeat(self, step):
        """Returns the first error."""
        try:
            while True:
                step(self)
        except (OSError, http.client.HTTPException) as error:
            return error

    def abort(self):
        self._connection.sock.shutdown(socket.SHUT_RDWR)

    def compact(self):
        revision = self.call("kv/put", key=encode(b"compaction"))["header"]["revision"]
        self.call("kv/compaction", revision=revision, physical=True)

    def defragment(self):
        self.call("maintenance/defragment")


class PowerSteps:
    def __init__(self, guest):
        self.guest, self.random = guest, random.Random(1)
        self.disk = VolatileDisk(self.random)
        self.versions, self.flags = {}, "--snapshot-count=300"
        guest.boot(*QEMU_OPTIONS, systemd=False)

    def cut_the_power_on_ext4(self):
        self._cut_repeatedly("ext4")

    def cut_the_power_on_xfs(self):
        self._cut_repeatedly("xfs")

    def detect_the_losses_of_unsafe_no_fsync(self):
        self.flags = NO_FSYNC
        try:
            self._cut_repeatedly("ext4")
        except LostWrites as loss:
            print(f"  As expected, {loss}.", flush=True)
        else:
            raise AssertionError("this test cannot detect lost writes")

    def _cut_repeatedly(self, file_system):
        self.versions = {}
        self.guest.run(f"wipefs -aq /dev/vdc; mkfs.{file_system} -q /dev/vdc")
        self._start()
        if self.flags == NO_FSYNC:
            # Otherwise, the member would fail to start, which says nothing about the comparison of keys.
            self.guest.run("sync")
        for number, task in zip(range(1, CUTS + 1), itertools.cycle([None, Client.compact, Client.defragment])):
            self._cut_during(task, reboot=number == CUTS)
            self._start()
            self._check()
        self._unmount()
        print(f"  {CUTS} cuts lost none of {sum(self.versions.values())} writes.", flush=True)

    def _cut_during(self, task, reboot):
        """Mounting the disk again has the same effect on it as a reboot, and is much faster."""
        wanted = sum(self.versions.values()) + self.random.randint(50, 300)
        steps = [functools.partial(self._put, writer) for writer in range(WRITERS)] + ([task] if task else [])
        clients, pool = [Client() for _ in steps], ThreadPoolExecutor(len(steps))
        loops = [pool.submit(client.repeat, step) for client, step in zip(clients, steps)]
        wait_for("enough writes are acknowledged", lambda: sum(self.versions.copy().values()) >= wanted)
        assert not (errors := [loop.result() for loop in loops if loop.done()]), errors
        with self.disk.without_power():
            # This gives a faulty member time to acknowledge writes whose flush has not finished.
            time.sleep(0.5)
            for client, loop in zip(clients, loops):
                client.abort()
                loop.result()
            if reboot:
                self.guest.cut_power()
        pool.shutdown()
        if reboot:
            self.disk.restore()
            self.guest.boot(*QEMU_OPTIONS, systemd=False)
        else:
            self._unmount()
            self.disk.restore()

    def _put(self, writer, client):
        key = encode(b"key %d %d" % (writer, self.random.randrange(KEYS_PER_WRITER)))
        version = self.versions.get(key, 0) + 1
        client.call("kv/put", key=key, value=value_of(key, version))
        self.versions[key] = version

    def _check(self):
        pairs = Client().call("kv/range", key=encode(b"key"), range_end=encode(b"kez")).get("kvs", [])
        found = {pair["key"]: int(pair["version"]) for pair in pairs}
        if lost := sum(max(0, version - found.get(key, 0)) for key, version in self.versions.items()):
            raise LostWrites(f"{lost} acknowledged writes are lost")
        assert sum(found.values()) <= sum(self.versions.values()) + WRITERS, "a write was applied twice"
        assert all(pair["value"] == value_of(pair["key"], pair["version"]) for pair in pairs), "a value is damaged"
        assert not Client().call("maintenance/alarm").get("alarms"), "the member has raised an alarm"
        self.versions = found

    def _start(self):
        def serves():
            assert self.guest.succeeds("kill -0 $(</run/etcd.pid)"), self.guest.run("tail -n 3 /run/etcd.log")
            return Client().call("kv/range", key=encode(b"key"))

        self.guest.run(f"""
            mount /dev/vdc /mnt
            /payload/etcd --data-dir=/mnt/data --listen-client-urls={URL} --advertise-client-urls={URL} \
                {self.flags} &>>/run/etcd.log &
            echo $! >/run/etcd.pid
        """)
        wait_for("the member serves", serves)

    def _unmount(self):
        self.guest.run("kill -9 $(</run/etcd.pid)")
        self.guest.wait_until("umount /mnt")
        self.guest.run("blockdev --flushbufs /dev/vdc")
