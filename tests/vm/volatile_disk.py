"""A disk whose write cache a power cut loses. Killing qemu is not enough, because the host keeps unflushed writes."""

import contextlib
import socket
import struct
import threading

BLOCK, SIZE = 4096, 2 << 30

# These are from the specification of the Network Block Device protocol, with its "oldstyle" negotiation.
HAS_FLAGS, SEND_FLUSH = 1, 4
GREETING = struct.pack(">8sQQI124x", b"NBDMAGIC", 0x420281861253, SIZE, HAS_FLAGS | SEND_FLUSH)
REQUEST, REPLY, REPLY_MAGIC = struct.Struct(">6xHQQI"), struct.Struct(">I4xQ"), 0x67446698
READ, WRITE, FLUSH = 0, 1, 3

QEMU_OPTIONS = (
    *("-drive", "id=volatile,file=nbd:unix:disk.socket,format=raw,if=none"),
    *("-device", f"virtio-blk,drive=volatile,addr=10,logical_block_size={BLOCK},physical_block_size={BLOCK}"),
)


class VolatileDisk:
    def __init__(self, random):
        self._random, self._state = random, threading.Condition()
        self._durable, self._cached, self._survivors = {}, {}, {}
        self._flushes_until_stall, self._is_stalled = 0, False
        listener = socket.create_server("disk.socket", family=socket.AF_UNIX)
        threading.Thread(target=self._serve, args=[listener], daemon=True).start()

    @contextlib.contextmanager
    def without_power(self):
        """Stops responding in the middle of a flush, and notes what survives. A later `restore` returns to that state.

        The disk responds again after the block, so that a guest that still runs can unmount it.
        """
        with self._state:
            self._flushes_until_stall = self._random.randint(1, 30)
            self._state.wait_for(lambda: self._is_stalled, timeout=5)
            self._flushes_until_stall, self._is_stalled = 0, True
            share = self._random.choice([0, 0.5, 0.5, 0.9, 1])
            written = {at: block for at, block in self._cached.items() if self._random.random() < share}
            self._survivors = self._durable | written
        try:
            yield
        finally:
            with self._state:
                self._is_stalled = False
                self._state.notify_all()

    def restore(self):
        with self._state:
            self._durable, self._cached = self._survivors, {}

    def _serve(self, listener):
        while True:
            with listener.accept()[0] as link, link.makefile("rb") as requests, contextlib.suppress(ConnectionError):
                link.sendall(GREETING)
                while len(header := requests.read(REQUEST.size)) == REQUEST.size:
                    kind, handle, offset, length = REQUEST.unpack(header)
                    data = requests.read(length) if kind == WRITE else b""
                    link.sendall(REPLY.pack(REPLY_MAGIC, handle) + self._execute(kind, offset, length, data))

    def _execute(self, kind, offset, length, data):
        blocks = range(offset - offset % BLOCK, offset + length, BLOCK)
        with self._state:
            # A request that arrived before a cut must not change the restored disk.
            durable, cached = self._durable, self._cached
            if kind == FLUSH and self._flushes_until_stall > 0:
                self._flushes_until_stall -= 1
                self._is_stalled = self._flushes_until_stall == 0
                self._state.notify_all()
            self._state.wait_for(lambda: not self._is_stalled)
            if kind == READ:
                content = b"".join(cached.get(at) or durable.get(at) or bytes(BLOCK) for at in blocks)
                return content[offset % BLOCK :][:length]
            if kind == WRITE:
                assert offset % BLOCK == length % BLOCK == 0, "qemu wrote a part of a block"
                cached.update((at, data[at - offset : at - offset + BLOCK]) for at in blocks)
            elif kind == FLUSH:
                durable.update(cached)
                cached.clear()
            return b""
