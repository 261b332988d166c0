"""The files of one set of results, also while simrun replaces them or after it was killed doing so."""

from __future__ import annotations

import hashlib
import io
import os
from pathlib import Path

# simrun commits new results by renaming a hidden folder to this name, and then moves its files into place.
_COMMITTED = ".new.committed"
# In that folder: the name of the file that moves last, then the files to remove, separated by NUL.
_PLAN = ".plan"
# Every set of results has its own copies of these.
_MARKS = ("summary.csv", "run.json")
# Collecting a sweep again gives the same results if these have the same bytes.
_SWEEP_TABLES = ("summary.csv", "compare.csv", "ranking.csv")
_ATTEMPTS = 20

# Inode, time of the last change and size, none of which a move changes.
Identity = tuple[int, int, int]


def _identity(status: os.stat_result) -> Identity:
    return status.st_ino, status.st_mtime_ns, status.st_size


def _list(folder: Path) -> dict[str, Identity]:
    files = {}
    try:
        for name in os.listdir(folder):
            if name.endswith(".csv") or name == "run.json":
                try:
                    files[name] = _identity((folder / name).stat())
                except FileNotFoundError:
                    continue
    except (FileNotFoundError, NotADirectoryError):
        pass
    return files


def _scan(folder: Path) -> dict[str, Identity]:
    """The files that the folder has once a committed replacement is complete."""
    try:
        removed = (folder / _COMMITTED / _PLAN).read_bytes().decode(errors="replace").split("\0")[1:]
    except (FileNotFoundError, NotADirectoryError):
        return _list(folder)
    waiting = _list(folder / _COMMITTED)
    return {name: identity for name, identity in _list(folder).items() if name not in removed} | waiting


class Snapshot:
    """The results that a folder had when this object was made."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        files = self._current()
        self._marks = [files.get(name) for name in _MARKS]
        self._sweep = self._sweep_digest(files)

    def _sweep_digest(self, files: dict[str, Identity]) -> bytes | None:
        if "run.json" in files and not (self._folder / "design.txt").exists():
            return None
        digest = hashlib.sha256()
        for name in _SWEEP_TABLES:
            if name in files:
                file = self._find(name, files[name])
                if file is None:
                    return None
                with file:
                    digest.update(file.read())
        return digest.digest()

    def _find(self, name: str, identity: Identity) -> io.BufferedReader | None:
        """The file, before or after its move; None if another has replaced it."""
        for path in (self._folder / _COMMITTED / name, self._folder / name):
            try:
                file = path.open("rb")
            except (FileNotFoundError, NotADirectoryError):
                continue
            if _identity(os.fstat(file.fileno())) == identity:
                return file
            file.close()
        return None

    def _current(self) -> dict[str, Identity]:
        # A scan that met a commit differs from the next one.
        files = _scan(self._folder)
        for _ in range(_ATTEMPTS):
            earlier, files = files, _scan(self._folder)
            if earlier == files:
                return files
        raise RuntimeError(f"{self._folder} keeps changing; wait until simrun has finished")

    def files(self) -> dict[str, Identity]:
        """The tables and run.json; raises RuntimeError if other results have replaced them."""
        files = self._current()
        marks = [files.get(name) for name in _MARKS]
        if marks != self._marks and (self._sweep is None or self._sweep != self._sweep_digest(files)):
            raise RuntimeError(f"{self._folder} holds another run by now; give each a folder of its own with out=")
        self._marks = marks
        return files

    def open(self, name: str) -> io.BufferedReader:
        """Opens a file of these results, wherever it is at the moment."""
        for _ in range(_ATTEMPTS):
            identity = self.files().get(name)
            if identity is None:
                break
            if file := self._find(name, identity):
                return file
        raise FileNotFoundError(f"{self._folder} has no {name}")
