"""Puts the executable, its scenarios and its licences into the wheel, and its sources into the sdist.

The executable holds everything that it needs, so the wheel runs on any Linux with the same processor. It is the one that
``SIMRUN`` names, or is built with ``make static`` from the repository or the sdist, which needs Swift.
"""

from __future__ import annotations

import os
import platform
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class ExecutableHook(BuildHookInterface):  # type: ignore[type-arg]
    """Adds files to the wheel, and the platforms that it is for to its name."""

    licenses = ""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if version == "editable":
            return
        repository = Path(self.root) / "native"
        if not repository.is_dir():
            repository = Path(self.root).parent
        if self.target_name == "sdist":
            for name in (repository / "packaging/source-files").read_text().split():
                build_data["force_include"][str(repository / name)] = f"native/{name}"
            return
        executable = Path(os.environ.get("SIMRUN") or self.build(repository))
        if not executable.is_file():
            raise FileNotFoundError(f"there is no executable {executable} to put into the wheel")
        build_data["force_include"][str(executable.resolve())] = "simrun/bin/simrun"
        build_data["force_include"][str(repository / "scenarios")] = "simrun/scenarios"
        build_data["shared_scripts"][str(Path(self.root) / "launcher.py")] = "simrun"
        self.licenses = tempfile.mkdtemp()
        self.collect_licenses(executable, repository)
        build_data["force_include"][self.licenses] = f"simrun-{self.metadata.version}.dist-info/licenses"
        machine = platform.machine()
        tags = [f"linux_{machine}"]
        if is_static(executable):
            tags = [f"manylinux2014_{machine}", f"manylinux_2_17_{machine}", f"musllinux_1_1_{machine}"]
        build_data["pure_python"] = False
        build_data["tag"] = "py3-none-" + ".".join(tags)

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        if self.licenses:
            shutil.rmtree(self.licenses)

    def collect_licenses(self, executable: Path, repository: Path) -> None:
        """Takes the licences that were installed with the executable, or else those on this machine."""
        installed = executable.resolve().parent.parent / "share/simrun/licenses"
        if (installed / "NOTICE").is_file():
            shutil.copytree(installed, self.licenses, dirs_exist_ok=True)
            return
        options = ["--partial"] if os.environ.get("SIMRUN") else []
        subprocess.run(["bash", repository / "scripts/build/collect-licenses", *options, self.licenses], check=True)

    @staticmethod
    def build(repository: Path) -> Path:
        """Builds the executable."""
        if not (repository / "Package.swift").is_file():
            raise FileNotFoundError("name an executable in SIMRUN: the sources of simrun are not around this folder")
        subprocess.run(["make", "--no-print-directory", "static"], cwd=repository, check=True)
        return repository / ".build/static/simrun"


def is_static(executable: Path) -> bool:
    """Whether an ELF file names no program interpreter (``PT_INTERP``), so that no library of the machine matters."""
    data = executable.read_bytes()
    start, size, count = (int.from_bytes(data[a:b], "little") for a, b in ((32, 40), (54, 56), (56, 58)))
    kinds = (int.from_bytes(data[start + size * i :][:4], "little") for i in range(count))
    return 3 not in kinds
