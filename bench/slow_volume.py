"""A volume with slow reads and a small page cache, for cold_reads.py."""

import collections
import ctypes
import os
import pathlib
import time
from multiprocessing.queues import SimpleQueue
from multiprocessing.sharedctypes import Synchronized

import fusepy  # type: ignore

PAGE = 4096
EVICTABLE = b"<cold>"
PROCESS_MADVISE, MADV_PAGEOUT = 440, 21
STATUS_FIELDS = ("st_atime", "st_ctime", "st_gid", "st_mode", "st_mtime", "st_nlink", "st_size", "st_uid")


class Volume(fusepy.Operations):  # type: ignore
    """Passes operations on to a directory, delays reads, and reports the evictable pages that they return."""

    def __init__(self, directory: str, delay: "Synchronized[float]", loaded: "SimpleQueue[list[int]]") -> None:
        self.directory, self.delay, self.loaded = directory, delay, loaded
        self.chmod, self.mkdir, self.rmdir, self.unlink = os.chmod, os.mkdir, os.rmdir, os.unlink

    def __call__(self, operation: str, path: str | None, *arguments: object) -> object:
        return super().__call__(operation, self.directory + (path or ""), *arguments)

    def getattr(self, path: str, file: int | None = None) -> dict[str, float]:
        status = os.fstat(file) if file else os.lstat(path)
        return {name: getattr(status, name) for name in STATUS_FIELDS}

    def readdir(self, path: str, _: int) -> list[str]:
        return [".", "..", *os.listdir(path)]

    def open(self, path: str, flags: int) -> int:
        return os.open(path, flags & ~os.O_DIRECT)

    def create(self, path: str, mode: int) -> int:
        return os.open(path, os.O_RDWR | os.O_CREAT, mode)

    def release(self, _: str, file: int) -> None:
        os.close(file)

    def rename(self, path: str, target: str) -> None:
        os.rename(path, self.directory + target)

    def truncate(self, path: str, length: int, _: int | None = None) -> None:
        os.truncate(path, length)

    def write(self, _: str, data: bytes, offset: int, file: int) -> int:
        return os.pwrite(file, data, offset)

    def read(self, _: str, length: int, offset: int, file: int) -> bytes:
        data = os.pread(file, length, offset)
        if self.delay.value > 0:
            time.sleep(self.delay.value)
            self.loaded.put([offset + at for at in range(0, len(data), PAGE) if EVICTABLE in data[at : at + PAGE]])
        return data


def mount(directory: str, target: str, delay: "Synchronized[float]", loaded: "SimpleQueue[list[int]]") -> None:
    volume = Volume(directory, delay, loaded)
    fusepy.FUSE(volume, target, foreground=True, big_writes=True, max_background=256, congestion_threshold=256)


def limit_cache(path: str, pid: int, pages: int, loaded: "SimpleQueue[list[int]]") -> None:
    """Evicts the oldest pages of a file that a process has mapped, whenever it has loaded more than a number.

    A control group would count each server's heap too, so that the two would not have the same cache.
    """
    libc = ctypes.CDLL(None, use_errno=True)
    mapping = next(line for line in pathlib.Path(f"/proc/{pid}/maps").read_text().splitlines() if line.endswith(path))
    address = int(mapping.split("-")[0], 16)

    # FUSE empties the cache of a file when it is opened.
    file, process = os.open(path, os.O_RDONLY), os.pidfd_open(pid)
    cached: collections.OrderedDict[int, None] = collections.OrderedDict()
    while True:
        cached.update(dict.fromkeys(loaded.get()))
        while len(cached) > pages:
            offset, _ = cached.popitem(last=False)
            vector = (ctypes.c_size_t * 2)(address + offset, PAGE)
            if libc.syscall(PROCESS_MADVISE, process, vector, ctypes.c_size_t(1), MADV_PAGEOUT, 0) < 0:
                raise OSError(ctypes.get_errno(), "process_madvise failed")
            os.posix_fadvise(file, offset, PAGE, os.POSIX_FADV_DONTNEED)
