"""From Python values to a command line."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping, Sequence
from hashlib import sha256
from pathlib import Path

from simrun.executable import call
from simrun.progress import Progress
from simrun.scenario import Scenario, load

# The file of a formula or of a model, inside a value.
_NAMED_FILE = re.compile(r'(?<=\bscore:)[^,"]*[./][^,"]*|(?<=[:,]model=)[^,"]+')


class Source:
    """A scenario as an operand: a file by its path, a dictionary as the standard input."""

    def __init__(self, scenario: Scenario | Path | str) -> None:
        if isinstance(scenario, Scenario):
            self.operand, self.text, self.folder = "-", scenario.text, scenario.folder
            self.name = scenario.name
        else:
            path = Path(scenario).absolute()
            self.operand, self.text, self.folder = str(path), "", path.parent
            try:
                self.name = load(path).name
            except (OSError, ValueError):
                # simrun says what is wrong with the file, and where.
                self.name = path.stem

    def call(self, verb: str, *arguments: str, progress: Progress | None = None) -> str:
        """Calls a verb on the scenario."""
        words = [_NAMED_FILE.sub(self._locate, argument) for argument in arguments]
        return call([*verb.split(), self.operand, *words], text=self.text, folder=self.folder, progress=progress)

    def _locate(self, name: re.Match[str]) -> str:
        """A file of the working folder comes first, as on the command line, although simrun runs in the scenario's."""
        is_elsewhere = os.path.realpath(self.folder or ".") != os.getcwd()
        return os.path.abspath(name[0]) if is_elsewhere and os.path.isfile(name[0]) else name[0]


def output_folder(out: Path | str | None, name: str, differences: Mapping[str, object] | None = None) -> Path:
    """The folder that is asked for, or one named after the scenario and its changes, so that runs stay apart."""
    if out == "":
        raise ValueError("out needs a path, but is empty")
    if out is not None:
        return Path(out).absolute()
    told = {key: value for key, value in (differences or {}).items() if value}
    mark = f"-{sha256(json.dumps(told, sort_keys=True).encode()).hexdigest()[:8]}" if told else ""
    return (Path("reports") / f"{name}{mark}").absolute()


def options(
    *, changes: Mapping[str, object] | None = None, vary: Mapping[str, Sequence[object]] | None = None, **values: object
) -> list[str]:
    """Keyword arguments as options: ``True`` is a flag, a list repeats its option, and ``None`` is left out."""
    words = [word for path, value in (changes or {}).items() for word in ("--set", f"{path}={value_text(value)}")]
    for path, choices in (vary or {}).items():
        if isinstance(choices, str) or not isinstance(choices, Sequence):
            raise TypeError(f"the values of '{path}' are a list, such as [{choices!r}, ...]")
        words += ["--vary", f"{path}={','.join(value_text(choice) for choice in choices)}"]
    for name, value in values.items():
        option = "--" + name.replace("_", "-")
        if isinstance(value, bool):
            words += [option] * value
        elif value is not None:
            repeated = value if isinstance(value, (list, tuple)) else [value]
            # A row of a data frame has whole numbers as floats.
            whole = [int(each) if isinstance(each, float) and each.is_integer() else each for each in repeated]
            words += [f"{option}={each}" for each in whole]
    return words


def plugin_options(plugins: Mapping[str, Path | str] | None) -> list[str]:
    """The options that define plug-ins; simrun runs in the scenario's folder, so their paths are made absolute."""
    for name, file in (plugins or {}).items():
        if not isinstance(file, (str, os.PathLike)):
            raise TypeError(
                f"plugins[{name!r}] must be the path of a Python file, not {file!r}. simrun runs a policy in a "
                f"process of its own, so save the class in a file and pass plugins={{{name!r}: 'my_policy.py'}}"
            )
    return [f"--plugin={name}={Path(file).absolute()}" for name, file in (plugins or {}).items()]


def value_text(value: object) -> str:
    """A value as the command line has it: texts as they are, everything else as JSON."""
    return value if isinstance(value, str) else json.dumps(value)
