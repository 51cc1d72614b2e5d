"""Packs the programs under test as a release does, and puts the results on a disk for the guest."""

import os
import re
import shutil
from pathlib import Path

from charts import ROOT
from control_plane import BIN, KUBE, run

VERSIONS = dict(re.findall(r"(\w+) Version: (.*)", run(BIN / "etcd", "--version")))
IMAGE = f"netcd:{VERSIONS['netcd']}"


def build_payload():
    """Returns a disk image with netcd.deb, its upgrade next.deb, image.tar, compose.yaml, etcd and the kubelet."""
    files, staged, version = Path("payload").absolute(), Path("staged").absolute(), VERSIONS["netcd"]
    files.mkdir()

    def package(script, *arguments, level="0"):
        variables = os.environ | {"SOURCE_DATE_EPOCH": "1700000000", "LEVEL": level}
        return files / run(ROOT / "packaging" / script, *arguments, env=variables).strip()

    package("stage.sh", BIN, BIN, version, staged)
    for name, deb_version in ("netcd.deb", version), ("next.deb", f"{version}.1"):
        package("deb.sh", staged, "amd64", deb_version, VERSIONS["etcd"], files).rename(files / name)
    package("image.sh", BIN, "amd64", version, VERSIONS["etcd"], files, level="1").rename(files / "image.tar")
    for file in ROOT / "packaging/compose.yaml", BIN / "etcd", KUBE / "kubelet":
        shutil.copy(file, files)

    disk = files.with_suffix(".img")
    run("mkfs.ext4", "-q", "-d", files, disk, "2G")
    shutil.rmtree(files)
    shutil.rmtree(staged)
    return disk
