"""Provides the charts under test, and the examples of the Kubernetes guide."""

import re
import shutil
import textwrap
from pathlib import Path

from control_plane import run

ROOT = Path(__file__).absolute().parents[2]
CHART = ROOT / "packaging/helm/netcd"
RELEASE_0_2_0 = "6ed21d68"


def released_chart():
    """Extracts the chart of 0.2.0 from the git history, and returns its directory."""
    archive = Path("released.tar").absolute()
    run("git", "-C", ROOT, "archive", "-o", archive, RELEASE_0_2_0, "packaging/helm", "docs/guides/monitoring")
    run("tar", "-xf", archive, "--one-top-level")
    return Path("released/packaging/helm/netcd")


def parent_chart(dependency, metadata, values=""):
    """Creates a chart around a dependency, and returns its directory."""
    parent = Path("parent")
    shutil.rmtree(parent, ignore_errors=True)
    shutil.copytree(dependency, parent / "charts/netcd")
    (parent / "Chart.yaml").write_text(metadata)
    (parent / "values.yaml").write_text(values)
    return parent


def example(name):
    """Returns the guide's YAML block that begins with this file name as a comment."""
    guide = (ROOT / "docs/guides/kubernetes.md").read_text()
    return textwrap.dedent(re.search(rf"```yaml\n *# {re.escape(name)}\n(.*?) *```", guide, re.DOTALL)[1])
