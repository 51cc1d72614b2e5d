"""Runs the guest under qemu's software emulation, in a network whose only other host is the test."""

import os
import shlex
import subprocess
import time
from pathlib import Path

from control_plane import ADDRESS, run, spawn, wait_for

GUEST = Path(os.environ["GUEST"])
GUEST_ADDRESS = "192.0.2.2"

# The options on the second line only spare the emulator.
KERNEL_OPTIONS = (
    "console=ttyS0 quiet panic=-1 no_timer_check tsc=reliable "
    "mitigations=off init_on_alloc=0 cryptomgr.notests norandmaps transparent_hugepage=never audit=0 lsm=capability"
)

# A busy guest's clock advances by a nanosecond per instruction, however slowly the host emulates it. In real time,
# Docker alone saturates the guest, and default health checks and elections time out.
INSTRUCTION_CLOCK = ("-icount", "shift=0")

SSH_CONFIG = f"""
HostName {GUEST_ADDRESS}
User root
IdentityFile "{GUEST}/key"
BatchMode yes
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
LogLevel error
ConnectTimeout 20
ControlMaster auto
ControlPath ssh.socket
ControlPersist yes
"""
SSH = ["ssh", "-F", "ssh.config"]


def create_network():
    """The caller must be in a private network namespace."""
    run("ip", "link", "set", "lo", "up")
    run("ip", "tuntap", "add", "guest", "mode", "tap")
    run("ip", "address", "add", f"{ADDRESS}/24", "dev", "guest")
    run("ip", "link", "set", "guest", "up")


class Guest:
    """A newly installed machine, with its files in the current directory and a read-only disk at /payload."""

    def __init__(self, payload):
        Path("ssh.config").write_text(SSH_CONFIG)
        run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", GUEST / "root.img", "root.qcow2")
        self._payload, self._qemu = payload, None

    def boot(self, *options, systemd=True):
        """Starts qemu with further options. Without systemd, the guest runs only its SSH server."""
        kernel_options = KERNEL_OPTIONS + (" systemd=yes" if systemd else "")
        self._qemu = spawn(
            "console",
            *("qemu-system-x86_64", "-nodefaults", "-display", "none", "-serial", "stdio", "-device", "virtio-rng"),
            *("-accel", "tcg,tb-size=1024", "-cpu", "Westmere", "-m", "3G", "-no-reboot"),
            *("-kernel", GUEST / "vmlinuz", "-initrd", GUEST / "initrd", "-append", kernel_options),
            *("-drive", "file=root.qcow2,if=virtio,cache=unsafe"),
            *("-drive", f"file={self._payload},if=virtio,format=raw,readonly=on"),
            *("-nic", "tap,ifname=guest,script=no,downscript=no,model=virtio"),
            *INSTRUCTION_CLOCK,
            *options,
        )
        self.wait_until("true")

    def cut_power(self):
        """Loses the guest's page cache. Its root disk keeps everything that has reached it."""
        if self._qemu:
            self._qemu.kill()
            self._qemu.wait()
        subprocess.run([*SSH, "-O", "exit", "guest"], capture_output=True, check=False)

    def reboot(self):
        self.succeeds("systemctl start --no-block poweroff.target")
        self._qemu.wait(300)
        self.cut_power()
        self.boot()

    def run(self, script, stdin="", seconds=900):
        """Runs a shell script whose commands must all succeed, and returns its output."""
        assert self._qemu.poll() is None, "qemu has exited; see console.log"
        return run(*SSH, "guest", f"set -e; {script.strip()}", input=stdin, timeout=seconds).strip()

    def succeeds(self, script):
        try:
            self.run(script)
        except RuntimeError:
            return False
        return True

    def wait_until(self, script):
        wait_for(f"`{script}` succeeds", lambda: self.succeeds(script))

    def write(self, path, text):
        self.run(f"install -D -m 644 /dev/stdin {shlex.quote(path)}", text)

    def set_clock(self):
        """The guest's clock lags, so a certificate that the test has just issued would not be valid yet."""
        self.run(f"date -s @{time.time()}")

    def heap_limit_mib(self):
        """Returns how much memory the member on the guest's port 2379 plans for."""
        metric = self.run("curl -sS 127.0.0.1:2379/metrics | grep ^go_gc_gomemlimit_bytes")
        return round(float(metric.split()[1]) / 2**20)

    def save_logs(self):
        files = "/run/*.log /var/log/pods/*/*/*.log /var/lib/docker/containers/*/*.log"
        logs = self.run(f"journalctl -b -n 2000; tail -n 300 {files} 2>/dev/null || true", seconds=120)
        Path("guest.log").write_text(logs)
