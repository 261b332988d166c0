"""Access logs and request traces: fitting a scenario, and replaying caches."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import pandas as pd

from simrun.arguments import options
from simrun.executable import call
from simrun.results import read_table
from simrun.values import takes_numpy

Files = Path | str | Sequence[Path | str]


def _operands(files: Files) -> list[str]:
    return [str(Path(file).absolute()) for file in ([files] if isinstance(files, (Path, str)) else files)]


@dataclass(frozen=True)
class Fit:
    """A fitted scenario, its measurements for ``run(..., against=)``, and what was found, assumed and skipped."""

    scenario: Path
    measured: Path
    findings: str


@takes_numpy
def fit(
    logs: Files,
    output: Path | str,
    *,
    disks: Mapping[str, str] | None = None,
    time_zone: str | None = None,
    **others: object,
) -> Fit:
    """Fits a scenario to access logs. Further keywords are options of ``simrun fit``, such as ``hours="0:4"``."""
    if output == "":
        raise ValueError("output needs a path, but is empty")
    scenario = Path(output).absolute()
    sizes = [f"{site}={size}" for site, size in (disks or {}).items()]
    arguments = options(changes=None, vary=None, output=scenario, disk=sizes, time_zone=time_zone, **others)
    findings = call(["fit", *_operands(logs), *arguments], warns=True)
    return Fit(scenario, scenario.parent / "measured", findings)


@takes_numpy
def cache(
    traces: Files, policies: Sequence[str] = (), sizes: Sequence[int | str] = (), **others: object
) -> pd.DataFrame:
    """Replays a trace or log: a row for each policy and size. Further keywords are options of ``simrun cache``."""
    arguments = options(changes=None, vary=None, policy=policies, size=sizes, print="csv", **others)
    return read_table(io.StringIO(call(["cache", *_operands(traces), *arguments], warns=True)))
