"""simrun from Python: simulate a video-streaming platform, and get data frames.

>>> import simrun
>>> evening = simrun.run(simrun.example("smoke"))
>>> evening.figures
>>> evening.plot("origin_gbps")
>>> choice = simrun.compare(simrun.example("smoke"), {"cdn.edge.policy": ["lru", "sieve"]}, replications=5)
>>> choice.differences

Everything is simulated by the executable that comes with the package; this module calls it and reads its tables.
"""

from simrun.executable import BadInput, SimrunError, version
from simrun.logs import Fit, cache, fit
from simrun.notices import SimrunWarning
from simrun.questions import WhatIf, what_if
from simrun.results import Comparison, Results
from simrun.runbooks import Runbook, runbook
from simrun.scenario import Scenario, example, load
from simrun.sizing import Headroom, Search, find, headroom
from simrun.studies import compare, run, sweep

__all__ = [
    "BadInput",
    "Comparison",
    "Fit",
    "Headroom",
    "Results",
    "Runbook",
    "Scenario",
    "Search",
    "SimrunError",
    "SimrunWarning",
    "WhatIf",
    "cache",
    "compare",
    "example",
    "find",
    "fit",
    "headroom",
    "load",
    "run",
    "runbook",
    "sweep",
    "version",
    "what_if",
]
