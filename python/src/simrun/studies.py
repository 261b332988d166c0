"""Runs, comparisons and sweeps."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256
from pathlib import Path

from simrun.executable import call
from simrun.progress import Progress
from simrun.results import Comparison, Results
from simrun.scenario import Scenario, load


def run(
    scenario: Scenario | Path | str,
    changes: Mapping[str, object] | None = None,
    *,
    out: Path | str | None = None,
    replications: int | None = None,
    precision: float | None = None,
    seed: int | None = None,
    until: str | None = None,
    jobs: int | None = None,
) -> Results:
    """Simulates a scenario and returns its tables.

    ``changes`` replaces values by their path, for example ``{"player.abr": "throughput"}``. The results go to ``out``, by
    default ``reports/NAME``, with a mark of its own behind the name for each set of changes; replications that stand there
    are not simulated again. With ``precision`` replications are added until the 95 % intervals are that narrow, relative to
    the means.
    """
    source = _Source(scenario)
    folder = _folder(out, source.name, {"changes": dict(changes or {}), "seed": seed, "until": until})
    options = _options(changes=changes, replications=replications, precision=precision, seed=seed, until=until, jobs=jobs)
    source.call("run", "--out", str(folder), *options, progress=Progress.wanted())
    return Results(folder)


def compare(
    scenario: Scenario | Path | str,
    vary: Mapping[str, Sequence[object]],
    changes: Mapping[str, object] | None = None,
    *,
    out: Path | str | None = None,
    replications: int | None = None,
    days: int | None = None,
    baseline: object | None = None,
    seed: int | None = None,
    until: str | None = None,
    jobs: int | None = None,
) -> Comparison:
    """Simulates every combination of the values over the same viewers; ``differences`` has what that changes.

    The default is ten replications, or one if viewers are sampled or only caches are simulated. ``days`` simulates only the
    caches, for that many days.
    """
    source = _Source(scenario)
    differences = {"changes": dict(changes or {}), "seed": seed, "until": until, "days": days}
    folder = _folder(out, f"{source.name}-compare", differences)
    options = _options(changes=changes, vary=vary, replications=replications, days=days, seed=seed, until=until, jobs=jobs)
    if baseline is not None:
        options += ["--baseline", _text(baseline)]
    source.call("compare", "--out", str(folder), *options, progress=Progress.wanted())
    return Comparison(folder)


def sweep(
    scenario: Scenario | Path | str,
    vary: Mapping[str, Sequence[object]],
    changes: Mapping[str, object] | None = None,
    *,
    out: Path | str | None = None,
    replications: int = 1,
    seed: int | None = None,
    until: str | None = None,
    jobs: int | None = None,
) -> Results:
    """Simulates a design run by run, each in a process of its own, and returns the tables of all.

    What is finished stays finished: after an interruption, or with more values, only the rest is simulated. The folder is
    that of ``simrun sweep plan``, so where the scenario is a file a cluster can do the runs as well.
    """
    source = _Source(scenario)
    folder = _folder(out, f"{source.name}-sweep")
    options = _options(changes=changes, vary=vary, replications=replications, seed=seed, until=until)
    design = source.call("sweep plan", "--out", str(folder), *options).strip()
    count = len(Path(design).read_text(encoding="utf-8").splitlines())
    progress = Progress.wanted()

    def simulate(line: int) -> None:
        call(["run", "--from", design, "--line", str(line)], text=source.text, folder=source.folder)

    with ThreadPoolExecutor(jobs or os.cpu_count()) as pool:
        for finished, _ in enumerate(pool.map(simulate, range(1, count + 1)), 1):
            if progress:
                progress.show(f"{source.name}  {100 * finished // count}%  {finished} of {count} runs")
    if progress:
        progress.show("")
    call(["sweep", "collect", str(folder), "--quiet"])
    return Results(folder)


class _Source:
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

    def call(self, verb: str, *options: str, progress: Progress | None = None) -> str:
        """Calls a verb on the scenario."""
        return call([*verb.split(), self.operand, *options], text=self.text, folder=self.folder, progress=progress)


def _folder(out: Path | str | None, name: str, differences: Mapping[str, object] | None = None) -> Path:
    """The folder that is asked for, or one by the scenario's name and by what differs from it: a run must not replace the
    tables of another one that somebody still holds."""
    if out is not None:
        return Path(out).absolute()
    told = {key: value for key, value in (differences or {}).items() if value}
    mark = f"-{sha256(json.dumps(told, sort_keys=True).encode()).hexdigest()[:8]}" if told else ""
    return (Path("reports") / f"{name}{mark}").absolute()


def _options(
    *, changes: Mapping[str, object] | None = None, vary: Mapping[str, Sequence[object]] | None = None, **values: object
) -> list[str]:
    options = [option for path, value in (changes or {}).items() for option in ("--set", f"{path}={_text(value)}")]
    for path, choices in (vary or {}).items():
        if isinstance(choices, str) or not isinstance(choices, Sequence):
            raise TypeError(f"the values of '{path}' are a list, such as [{choices!r}, ...]")
        options += ["--vary", f"{path}={','.join(_text(choice) for choice in choices)}"]
    for name, value in values.items():
        if value is not None:
            options += [f"--{name}", str(value)]
    return options


def _text(value: object) -> str:
    """A value as the command line has it: texts as they are, everything else as JSON."""
    return value if isinstance(value, str) else json.dumps(value)
