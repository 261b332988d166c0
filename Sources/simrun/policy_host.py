"""Runs a user's policy class as a simrun plug-in; the executable embeds this file and passes it to `python3 -c`.

Arguments: the user's file, and optionally the name of the class. docs/reference/own-policies.md describes the class and
the protocol. Only the standard library is imported, because each cache has a process of its own.
"""

from __future__ import annotations

import os
import random
import signal
import sys
import traceback
from collections.abc import Iterator
from importlib.machinery import SourceFileLoader
from importlib.util import module_from_spec, spec_from_file_location
from itertools import islice, repeat
from types import ModuleType
from typing import Any, BinaryIO, NamedTuple


class Request(NamedTuple):
    id: int
    size: int
    time: float
    title: int
    rendition: int
    segment: int
    segments: int


class PolicyError(Exception):
    """The user's file or class breaks a rule."""


def import_file(path: str) -> ModuleType:
    """Imports a file under its own name, with its folder first on the search path."""
    name = os.path.splitext(os.path.basename(path))[0].replace(".", "_")
    while name in sys.modules:
        name += "_"
    sys.path.insert(0, os.path.dirname(os.path.realpath(path)))
    loader = SourceFileLoader(name, path)
    spec = spec_from_file_location(name, path, loader=loader)
    assert spec
    module = sys.modules[name] = module_from_spec(spec)

    def find(attribute: str) -> Any:
        if attribute.startswith("__"):
            raise AttributeError(attribute)
        return getattr(module, attribute)

    # What the file has pickled when it ran as a script refers to its classes in __main__.
    globals()["__getattr__"] = find
    # Cached bytecode would miss an edit within the same second.
    exec(loader.source_to_code(loader.get_data(path), path), vars(module))
    return module


def load(path: str, name: str | None) -> Any:
    """The class that is named, or else the last one in the file that has a method `evict`."""
    module = import_file(path)
    classes = {key: value for key, value in vars(module).items() if isinstance(value, type) and hasattr(value, "evict")}
    own = [key for key, value in classes.items() if value.__module__ == module.__name__]
    name = name or (own[-1] if own else None)
    if name not in classes:
        raise PolicyError(f"{path} has no class {name + ' ' if name else ''}with a method evict")
    for method in ("on_hit", "on_miss"):
        if not hasattr(classes[name], method):
            raise PolicyError(f"the class {name} has no method {method}")
    return classes[name]


def events(source: BinaryIO, count: int) -> Iterator[tuple[bytes, Request]]:
    """Reads a batch; converting it column by column is faster than line by line."""
    words = b"".join(islice(source, count)).split()
    columns: list[Iterator[float]] = [map(int, words[index::8]) for index in range(1, 8)]
    columns[2] = map((1e6).__rtruediv__, columns[2])
    # Without `strict`, so that the Python 3.9 of older servers can run a policy.
    return zip(words[::8], map(tuple.__new__, repeat(Request), zip(*columns)))  # noqa: B905


def serve(policy: Any, capacity: int, source: BinaryIO, sink: BinaryIO) -> None:
    on_hit, on_miss, evict = policy.on_hit, policy.on_miss, policy.evict
    admit, on_session = getattr(policy, "admit", None), getattr(policy, "on_session", None)
    sizes: dict[int, int] = {}
    free = capacity
    sink.write(b"ready sessions\n" if on_session else b"ready\n")
    sink.flush()
    for header in source:
        answers: list[str] = []
        answer = answers.append
        for kind, request in events(source, int(header.split()[1])):
            key, size = request[0], request[1]
            if on_session and kind == b"session":
                on_session(request)
            elif key in sizes:
                on_hit(request)
                answer("hit\n")
            elif size > capacity or (admit and not admit(request)):
                answer("skip\n")
            else:
                answer("store")
                while free < size:
                    victim = evict(request)
                    freed = sizes.pop(victim, None)
                    if freed is None:
                        raise PolicyError(f"evict returned {victim!r}, which is not the id of an object that it holds")
                    free += freed
                    answer(f" {victim}")
                sizes[key] = size
                free -= size
                on_miss(request)
                answer("\n")
        sink.write("".join(answers).encode())
        sink.flush()


def describe(error: Exception, path: str) -> str:
    """One line: the innermost place in the user's code, and the exception."""
    if isinstance(error, PolicyError):
        return str(error)
    folder = os.path.dirname(os.path.realpath(path)) + os.sep
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if not frame.filename.startswith("<")]
    own = [frame for frame in frames if os.path.realpath(frame.filename).startswith(folder)]
    place = f"{own[-1].filename}:{own[-1].lineno}: in {own[-1].name}: " if own else ""
    return f"{place}{type(error).__name__}: {error}"


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    # What the policy prints must not mix with the answers.
    sink = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    # Nor may it, or a program that it starts, read the requests.
    source = os.fdopen(os.dup(0), "rb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    path = sys.argv[1]
    name = sys.argv[2] if len(sys.argv) > 2 else None
    sys.argv = [path]
    _, _, capacity, seed = source.readline().split()
    random.seed(int(seed))
    try:
        serve(load(path, name)(int(capacity)), int(capacity), source, sink)
    except Exception as error:
        sink.write(f"error {' '.join(describe(error, path).split())}\n".encode(errors="replace"))
        sink.flush()


if __name__ == "__main__":
    main()
