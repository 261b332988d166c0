"""The runbook: the worst faults of a platform, and what to do in each."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import pandas as pd

from simrun.arguments import Source, options, output_folder
from simrun.notices import pass_on
from simrun.progress import Progress
from simrun.results import read_table
from simrun.scenario import Scenario
from simrun.values import takes_numpy


@dataclass(frozen=True)
class Runbook:
    """The answer of ``runbook``; ``parts`` has a row for each part, and ``faults`` one for each fault and remedy."""

    answer: str
    parts: pd.DataFrame
    faults: pd.DataFrame
    page: Path

    def __repr__(self) -> str:
        return self.answer


@takes_numpy
def runbook(
    scenario: Scenario | Path | str,
    changes: Mapping[str, object] | None = None,
    *,
    duration: str | None = None,
    react: str | None = None,
    only: str | Sequence[str] | None = None,
    out: Path | str | None = None,
    days: int | None = None,
    seed: int | None = None,
    jobs: int | None = None,
    force: bool = False,
) -> Runbook:
    """Fails each part in turn, as ``simrun runbook`` does; ``duration`` is its ``--for``, such as ``"30min"``."""
    source = Source(scenario)
    question = options(changes=changes, react=react, only=only, days=days, seed=seed)
    if duration is not None:
        question += ["--for", duration]
    folder = output_folder(out, f"{source.name}-runbook", {"question": question})
    arguments = options(out=folder, jobs=jobs, force=force)
    answer = source.call("runbook", *question, *arguments, progress=Progress.wanted())
    pass_on(folder)
    parts = read_table(folder / "runbook.csv")
    faults = read_table(folder / "faults.csv")
    return Runbook(answer, parts, faults, folder / "report.html")
