"""Mounts a directory with the restrictions of a Windows share: share.py BACKING MOUNT_POINT [direct_io].

An open file cannot be replaced or deleted, a directory with open files cannot be renamed, and no directory can be
synced. With direct_io, files cannot be mapped either.
"""

import errno
import os
import sys
import time

import fusepy

BACKING, MOUNT_POINT, *OPTIONS = sys.argv[1:]


class Share(fusepy.Operations):
    use_ns = True

    def __init__(self):
        self.handles = set()

    def __call__(self, operation, path, *arguments):
        return getattr(self, operation)(path and BACKING + path, *arguments)

    def require_closed(self, is_affected):
        # The kernel reports a close asynchronously.
        deadline = time.monotonic() + 0.5
        while any(is_affected(os.path.realpath(f"/proc/self/fd/{each}")) for each in list(self.handles)):
            if time.monotonic() > deadline:
                raise fusepy.FuseOSError(errno.EACCES)
            time.sleep(0.01)

    def rename(self, source, target):
        self.require_closed(lambda path: path == BACKING + target or path.startswith(source + "/"))
        os.rename(source, BACKING + target)

    def unlink(self, path):
        self.require_closed(path.__eq__)
        os.unlink(path)

    def fsyncdir(self, *_):
        raise fusepy.FuseOSError(errno.EINVAL)

    def open(self, path, flags, mode=0o600):
        handle = os.open(path, flags & ~os.O_DIRECT, mode)
        self.handles.add(handle)
        return handle

    def create(self, path, mode):
        return self.open(path, os.O_CREAT | os.O_RDWR, mode)

    def release(self, _, handle):
        self.handles.remove(handle)
        os.close(handle)

    def getattr(self, path, handle=None):
        status = os.stat(handle or path)
        return {name: getattr(status, name) for name in ("st_ino", "st_mode", "st_nlink", "st_size")}

    def readdir(self, path, _):
        return os.listdir(path)

    def read(self, _, size, offset, handle):
        return os.pread(handle, size, offset)

    def write(self, _, data, offset, handle):
        return os.pwrite(handle, data, offset)

    def truncate(self, path, length, handle=None):
        os.truncate(handle or path, length)

    mkdir = staticmethod(os.mkdir)
    rmdir = staticmethod(os.rmdir)


fusepy.FUSE(Share(), MOUNT_POINT, foreground=True, use_ino=True, hard_remove=True, **dict.fromkeys(OPTIONS, True))
