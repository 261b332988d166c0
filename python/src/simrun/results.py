"""The folder that a run leaves, as data frames."""

from __future__ import annotations

import json
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pandas as pd

from simrun.snapshot import Snapshot

if TYPE_CHECKING:
    from io import BufferedReader, StringIO

    from matplotlib.axes import Axes

# Before pandas 3.1 numbers may be read with a wrong last digit unless one asks for the right one.
_EXACT: dict[str, Any] = (
    {} if tuple(map(int, pd.__version__.split(".")[:2])) >= (3, 1) else {"float_precision": "round_trip"}
)

# Columns with names that users choose: a site called 007 or NA is text.
_NAMES = (
    *("scenario", "configuration", "entity", "site", "home", "region", "device", "names", "objection"),
    *("link", "worst_failure", "failure", "busiest_link"),
    *("assumption", "reference", "stress", "winner", "winner_below", "winner_above"),
)
# The apostrophe that simrun puts before a text which a spreadsheet would compute.
_FORMULA_GUARD = r"^'(?=['\s]*[-+=@])"


def read_table(source: Path | StringIO | BufferedReader) -> pd.DataFrame:
    """A CSV table of simrun, with its names as text."""
    table: pd.DataFrame = pd.read_csv(source, converters=dict.fromkeys(_NAMES, str), **_EXACT)
    for name in table.columns.intersection(list(_NAMES)):
        if table[name].isna().all():
            table[name] = ""
    # Empty texts are values: a unit of nothing, a session without an access class.
    texts = table.select_dtypes(["object", "string"]).columns
    table[texts] = table[texts].fillna("")
    for column in texts:
        table[column] = table[column].replace(_FORMULA_GUARD, "", regex=True)
    return table


class Results:
    """The tables of a run, a comparison or a sweep, each read when it is first asked for.

    Units stand in column names or in the column ``unit``; a missing value says that nothing was observed.
    """

    def __init__(self, folder: Path | str) -> None:
        self.folder = Path(folder)
        self._snapshot = Snapshot(self.folder)
        if "summary" not in self.names:
            raise FileNotFoundError(f"{self.folder} holds no results of simrun: there is no summary.csv")
        self._tables: dict[str, pd.DataFrame] = {}

    @property
    def names(self) -> list[str]:
        """Names of the tables."""
        return sorted(name.removesuffix(".csv") for name in self._snapshot.files() if name.endswith(".csv"))

    def table(self, name: str) -> pd.DataFrame:
        """A table by its name: ``summary``, ``timeseries``, ``sessions``, ``cdn``, ``ingest``, ..."""
        if name not in self._tables:
            if name not in self.names:
                raise KeyError(f"there is no table '{name}'; there are {', '.join(self.names)}")
            with self._snapshot.open(f"{name}.csv") as file:
                self._tables[name] = read_table(file)
        return self._tables[name]

    @property
    def summary(self) -> pd.DataFrame:
        """Every figure of the platform and of its parts, warm-up left out."""
        return self.table("summary")

    @property
    def timeseries(self) -> pd.DataFrame:
        """Every figure in every window of simulated time."""
        return self.table("timeseries")

    @property
    def sessions(self) -> pd.DataFrame:
        """One viewer a row: what was asked for, what came of it."""
        return self.table("sessions")

    @property
    def cdn(self) -> pd.DataFrame:
        """One tier or cache a row: requests, hits, causes of misses, evictions."""
        return self.table("cdn")

    @cached_property
    def manifest(self) -> dict[str, Any]:
        """run.json: version, arguments, seed, digest, and the scenario with all its defaults."""
        with self._snapshot.open("run.json") as file:
            manifest: dict[str, Any] = json.load(file)
        if (version := manifest.get("format_version", 1)) != 1:
            raise ValueError(f"{self.folder / 'run.json'} has format version {version}; upgrade simrun to read it")
        return manifest

    @property
    def warnings(self) -> pd.DataFrame:
        """The warnings of run.json: code, configuration and text."""
        entries = self.manifest.get("warnings", []) if "run.json" in self._snapshot.files() else []
        return pd.DataFrame(entries, columns=["code", "configuration", "text"])

    @cached_property
    def figures(self) -> pd.DataFrame:
        """The figures of the whole platform: a row a metric, a column a configuration, means over replications."""
        whole = self.summary[self.summary.entity == "all"]
        keys = ["component", "metric", "unit"]
        table = whole.pivot_table(index=keys, columns="configuration", values="value", sort=False)
        return table[list(dict.fromkeys(whole.configuration))]

    @property
    def page(self) -> Path:
        """The page of the results, to open in a browser."""
        return self.folder / "report.html"

    def series(self, metric: str, entity: str = "all") -> pd.DataFrame:
        """A metric over simulated hours: a column a configuration, means over replications."""
        rows = self.timeseries
        chosen = rows[(rows.metric == metric) & (rows.entity == entity)]
        if chosen.empty:
            known = ", ".join(sorted(set(rows[rows.entity == entity].metric)))
            raise KeyError(f"there is no metric '{metric}' of '{entity}' over time; there are {known or 'none'}")
        table = chosen.assign(hours=chosen.t_s / 3600).pivot_table(index="hours", columns="configuration", values="value")
        return table[list(dict.fromkeys(chosen.configuration))]

    def plot(self, metric: str, entity: str = "all", ax: Axes | None = None) -> Axes:
        """Draws a metric over simulated time, a line a configuration."""
        table = self.series(metric, entity)
        rows = self.timeseries
        unit = rows[rows.metric == metric].unit.iloc[0]
        axes: Axes = table.plot(ax=ax, legend=len(table.columns) > 1)
        axes.set(xlabel="simulated hours", ylabel=f"{metric} ({unit})" if unit else metric)
        axes.set_ylim(bottom=min(0, axes.get_ylim()[0]))
        return axes

    def __repr__(self) -> str:
        return f"{type(self).__name__}({str(self.folder)!r})"

    def _repr_html_(self) -> str:
        return self.figures.to_html(max_rows=40)


class Comparison(Results):
    """The tables of several configurations over the same viewers."""

    @property
    def differences(self) -> pd.DataFrame:
        """compare.csv: every metric of every configuration against the baseline, with 95 % intervals."""
        return self.table("compare")

    @property
    def ranking(self) -> pd.DataFrame:
        """ranking.csv: the configurations, the best first, with their main metrics."""
        return self.table("ranking")

    @property
    def recommendation(self) -> pd.DataFrame:
        """recommendation.csv: the winner, its yearly saving and its investment, for each varied assumption."""
        return self.table("recommendation")

    @property
    def break_even(self) -> pd.DataFrame:
        """break_even.csv: the range of each price in which the winner stays the winner."""
        return self.table("break_even")

    @property
    def stress(self) -> pd.DataFrame:
        """stress.csv: the winner under other assumptions; it needs ``compare(..., stress=True)``."""
        return self.table("stress")

    def plot_differences(self, metric: str, ax: Axes | None = None) -> Axes:
        """Draws how far each configuration is from the baseline, with its interval."""
        import matplotlib.pyplot as plt

        rows = self.differences
        rows = rows[(rows.metric == metric) & rows.difference.notna()]
        if rows.empty:
            known = ", ".join(dict.fromkeys(self.differences.metric))
            raise KeyError(f"no differences of '{metric}' are known; there are {known}")
        axes = ax if ax is not None else plt.subplots(figsize=(7, 0.5 * len(rows) + 1.2))[1]
        axes.errorbar(rows.difference, rows.configuration, xerr=rows.difference_half_width_95.fillna(0), fmt="o", capsize=4)
        axes.axvline(0, color="0.6", linewidth=1)
        axes.set_ylim(len(rows) - 0.5, -0.5)
        unit = rows.unit.iloc[0]
        axes.set_xlabel(f"difference of {metric}" + (f" ({unit})" if unit else ""))
        return axes
