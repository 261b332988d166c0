"""What-if questions: today beside a change."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import pandas as pd

from simrun.arguments import Source, options, output_folder, plugin_options, value_text
from simrun.notices import pass_on
from simrun.progress import Progress
from simrun.results import read_table
from simrun.scenario import Scenario
from simrun.values import takes_numpy


@dataclass(frozen=True)
class WhatIf:
    """The answer of ``what_if``; ``played`` has what viewers see of an event or an outage, if that was simulated.

    ``remedies`` ranks waiting and the actions, if the question has any.
    """

    answer: str
    difference: pd.DataFrame
    played: pd.DataFrame | None
    scenario: Path
    page: Path
    remedies: pd.DataFrame | None = None

    def __repr__(self) -> str:
        return self.answer


@takes_numpy
def what_if(
    scenario: Scenario | Path | str,
    change: Mapping[str, object] | Path | str | None = None,
    *,
    growth: float | str | None = None,
    event: int | str | Sequence[str] | None = None,
    outage: str | Sequence[str] | None = None,
    codec: str | Sequence[str] | None = None,
    bitrates: float | str | None = None,
    top_rung: str | Sequence[str] | None = None,
    split: Mapping[str, float | str] | str | Sequence[str] | None = None,
    play: bool = False,
    both: Mapping[str, object] | None = None,
    plugins: Mapping[str, Path | str] | None = None,
    out: Path | str | None = None,
    days: int | None = None,
    seed: int | None = None,
    jobs: int | None = None,
    force: bool = False,
) -> WhatIf:
    """Today beside a change; the options are those of ``simrun what-if``, such as ``outage="south:for=30min"``.

    ``change`` has values by their path, or is a second scenario file. ``both`` replaces values on both sides.
    """
    source = Source(scenario)
    if change is None or isinstance(change, Mapping):
        question = options(change=[f"{path}={value_text(value)}" for path, value in (change or {}).items()])
    else:
        question = [str(Path(change).absolute())]
    shares = [f"{name}={share}" for name, share in split.items()] if isinstance(split, Mapping) else split
    question += options(growth=_percent(growth), bitrates=_percent(bitrates), top_rung=top_rung, codec=codec)
    question += options(changes=both, event=event, outage=outage, split=shares, days=days, seed=seed)
    folder = output_folder(out, f"{source.name}-what-if", {"question": question})
    arguments = options(out=folder, play=play, jobs=jobs, force=force) + plugin_options(plugins)
    answer = source.call("what-if", *question, *arguments, progress=Progress.wanted())
    pass_on(folder)
    played, remedies = (
        read_table(path) if path.exists() else None for path in (folder / "played.csv", folder / "remedies.csv")
    )
    difference = read_table(folder / "difference.csv")
    return WhatIf(answer, difference, played, folder / "changed.json", folder / "report.html", remedies)


def _percent(share: float | str | None) -> str | None:
    return share if share is None or isinstance(share, str) else f"{share:.6%}"
