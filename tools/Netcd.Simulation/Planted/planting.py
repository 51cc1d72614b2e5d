"""Builds bugs into a copy of the sources, each behind a switch that the variable NETCD_PLANTED_BUG turns on."""

import pathlib
import shutil
import subprocess
import sys

# An edit has a file below src, a text that occurs there once, and its replacement. In a replacement, $BUG is true
# while the bug is switched on.
Edit = tuple[str, str, str]

# A bug has a name, its effect, the profiles or the command that must find it, and its edits.
Bug = tuple[str, str, str, list[Edit]]

ROOT = pathlib.Path(__file__).resolve().parents[3]
SWITCH = """namespace Netcd;

internal static class PlantedBug
{
    private static readonly string? Active = System.Environment.GetEnvironmentVariable("NETCD_PLANTED_BUG");

    public static bool Is(string name) => Active == name;

    public static void Ignore(bool condition, string message)
    {
    }
}
"""


def find_misfits(bugs: list[Bug]) -> list[str]:
    """Describes the edits that do not apply to the working tree."""
    return [
        f"{name}: {file} does not contain exactly once: {find}"
        for name, _, _, edits in bugs
        for file, find, _ in edits
        if not (path := ROOT / "src" / file).exists() or path.read_text().count(find) != 1
    ]


def copy_sources(copy: pathlib.Path, directories: list[str]) -> None:
    """Copies the product, its build settings and some more directories."""
    ignore = shutil.ignore_patterns("bin", "obj", ".git", "node_modules")
    for directory in ["src", "protos", "packaging", *directories]:
        shutil.copytree(ROOT / directory, copy / directory, ignore=ignore)
    for file in [*ROOT.glob("Directory.*"), *ROOT.glob("*.json"), *ROOT.glob(".editorconfig")]:
        shutil.copy(file, copy / file.name)


def apply_edits(copy: pathlib.Path, bugs: list[Bug]) -> None:
    """Plants the bugs, and adds their switch to each project that has one."""
    for name, _, _, edits in bugs:
        for file, find, replacement in edits:
            path = copy / "src" / file
            text = path.read_text()
            if text.count(find) != 1:
                sys.exit(f"{name}: {file} does not contain exactly once: {find}")
            path.write_text(text.replace(find, replacement.replace("$BUG", f'global::Netcd.PlantedBug.Is("{name}")')))
            (copy / "src" / file.split("/")[0] / "PlantedBug.cs").write_text(SWITCH)


def build(project: pathlib.Path) -> pathlib.Path:
    """Builds the project in a directory of the copy, and returns its program."""
    # The switch reads the environment, which the analyzers of the product rightly forbid.
    properties = ["-p:RunAnalyzers=false", "-p:GenerateDocumentationFile=false"]
    # A project that sees another one's internals sees two switches, and uses its own.
    properties += ["-p:WarningsNotAsErrors=CS0436", "-clp:ErrorsOnly"]
    command = ["dotnet", "build", "-c", "Release", "-v", "q", "--nologo", *properties, str(project)]
    if subprocess.run(command, check=False).returncode != 0:
        sys.exit(f"The copy of {project.name} with the planted bugs does not build.")
    return project / f"bin/Release/net10.0/{project.name}.dll"
