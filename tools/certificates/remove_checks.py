#!/usr/bin/env python3
"""Removes each check from the certificate verifier in turn, and fails unless the comparison with Go notices.

Usage: remove_checks.py CHAINS, where CHAINS is the file that GoComparisonTests writes if NETCD_CHAIN_FILE names it.
The verifier is compiled only once, in a copy where each check can be switched off. Removal.cs does the rest.
"""

import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROJECT = """<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
  <OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework><Nullable>annotations</Nullable>
  <ImplicitUsings>enable</ImplicitUsings><InvariantGlobalization>true</InvariantGlobalization>
  <RunAnalyzers>false</RunAnalyzers>
</PropertyGroup></Project>"""
TOKEN = re.compile(r"""'(?:\\.|[^'\\])'|"(?:\\.|[^"\\])*"|.""", re.DOTALL)

# A check starts after `Require(`, after a `&&` that begins a line, or at the operand before the first such line.
START = re.compile(
    r"(?<!void )\bRequire\(\s*|^ +&& |^ +(?! |&&)(?:return |bool \w+ = )?(?=.*\n +&& )",
    re.MULTILINE,
)


def end_of_operand(text: str, start: int, ends_with_line: bool) -> int:
    depth = 0
    for token in TOKEN.finditer(text, start):
        word = token.group()
        depth += (word in "([{") - (word in ")]}")
        if depth < 0 or (depth == 0 and (word in ",;" or (word == "\n" and ends_with_line))):
            return token.start()
    raise ValueError(f"the check at offset {start} has no end")


def instrument(path: Path, checks: list[str]) -> str:
    text = path.read_text()
    for match in reversed(list(START.finditer(text))):
        start = match.end()
        end = end_of_operand(text, start, ends_with_line="Require" not in match.group())
        line = text.count("\n", 0, start) + 1
        checks.append(f"{path.name}:{line}: {' '.join(text[start:end].split())}")
        text = f"{text[:start]}Checks.Holds({len(checks) - 1}, {text[start:end]}){text[end:]}"
    return text


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        checks: list[str] = []
        for path in sorted((ROOT / "src/Netcd.Rpc/Certificates/Verification").glob("*.cs")):
            (work / path.name).write_text(instrument(path, checks))
        shutil.copy(ROOT / "tools/certificates/Removal.cs", work)
        shutil.copy(ROOT / "tests/Netcd.Server.Tests/Tls/Chains/ChainCase.cs", work)
        (work / "removal.csproj").write_text(PROJECT)
        (work / "checks").write_text("\n".join(checks))
        command = ["dotnet", "run", "-c", "Release", "--project", directory, "--", str(work / "checks"), sys.argv[1]]
        return subprocess.run(command, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
