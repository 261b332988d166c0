"""The package calls the executable and reads its tables: that much, and nothing else, is tested here."""

from __future__ import annotations

import json
import subprocess
import sys
import warnings
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import simrun
from simrun.progress import Progress


@pytest.fixture(autouse=True)
def in_a_folder_of_its_own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def test_the_package_has_the_version_of_its_executable() -> None:
    from importlib.metadata import version

    assert simrun.version() == version("simrun")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_a_scenario_with_comments_is_loaded_without_its_defaults(encoding: str) -> None:
    Path("mine.json").write_text('// A comment\n{"name": "a//b", "duration": "1h"}', encoding=encoding)
    assert simrun.load("mine.json") == {"name": "a//b", "duration": "1h"}


@pytest.mark.parametrize("encoding", ["utf-16", "cp1250"])
def test_a_scenario_in_another_encoding_is_refused(encoding: str) -> None:
    Path("mine.json").write_text('{"name": "Łódź"}', encoding=encoding)
    with pytest.raises(simrun.BadInput, match=r"mine\.json:1: .*not UTF-8"):
        simrun.load("mine.json")


def test_numpy_and_pandas_values_stand_for_numbers_and_lists() -> None:
    scenario = simrun.example("smoke")
    scenario["viewers"]["memberships"] = np.int64(200)
    row = pd.Series({"cdn.edge.load_factor": np.float32(1.1), "cdn.edge.servers": np.int32(2)}, dtype=object)
    evening = simrun.run(scenario, row, until="6min", seed=np.int64(3), replications=np.float64(1), force=np.True_)
    edge = evening.manifest["scenario"]["cdn"]["edge"]
    assert (edge["load_factor"], edge["servers"], evening.manifest["seed"]) == (1.1, 2, 3)
    for servers in (np.arange(1, 3), pd.Series([1, 2]), pd.Index([1, 2]), range(1, 3)):
        ranking = simrun.compare(scenario, {"cdn.edge.servers": servers}, until="6min", replications=1, html=False).ranking
        assert len(ranking) == 2
    Path("t.csv").write_text("time,id,size\n0,a,10\n1,b,10\n2,a,10\n", encoding="utf-8")
    table = simrun.cache(pd.Series(["t.csv"]), np.array(["lru"]), np.array([10, 20]))
    assert list(table["n_miss"]) == [3, 2]


def test_a_run_gives_the_tables_of_its_folder() -> None:
    evening = simrun.run(simrun.example("smoke"), {"cdn.edge.disk": "80GB"}, until="7min", seed=3)
    assert evening.folder.parent == Path("reports").absolute() and evening.folder.name.startswith("smoke-")
    assert evening.manifest["seed"] == 3
    assert evening.manifest["scenario"]["cdn"]["edge"]["disk"] == "80GB"
    assert {"summary", "timeseries", "sessions", "cdn"} <= set(evening.names)
    for table in (evening.summary, evening.timeseries, evening.sessions, evening.cdn):
        assert isinstance(table, pd.DataFrame) and len(table) > 0
    # The same number, read from the file and through the table of figures.
    row = evening.summary.query("entity == 'all' and metric == 'byte_hit_ratio'").iloc[0]
    figure = evening.figures.xs("byte_hit_ratio", level="metric")["base"]
    assert figure.iloc[0] == row.value
    assert repr(float(row.value)) in (evening.folder / "summary.csv").read_text()
    assert "concurrency_peak" in evening._repr_html_()
    assert evening.page.is_file()


def test_a_preset_keeps_its_parameters_in_a_comparison() -> None:
    players = ["media3", "media3:buffer=30s,refill_below=15s"]
    changes = {"duration": "7min", "viewers.memberships": 1000, "viewers.premiere": None}
    comparison = simrun.compare(simrun.example("smoke"), {"player.abr": players}, changes=changes, replications=2)
    ranking = comparison.table("ranking")
    assert sorted(ranking["player.abr"]) == players
    assert set(ranking["ranked_by"]) == {"player.mos"}


def test_a_run_leaves_the_tables_of_others_alone() -> None:
    scenario = simrun.example("smoke")
    bola, throughput = (simrun.run(scenario, {"player.abr": rule}, until="6min") for rule in ("bola", "throughput"))
    assert bola.manifest["scenario"]["player"]["abr"] == "bola"
    assert not bola.summary.equals(throughput.summary)
    held = simrun.run(scenario, until="6min", out="same")
    simrun.run(scenario, until="7min", out="same")
    with pytest.raises(RuntimeError, match="another run by now"):
        held.table("summary")


def test_an_edited_table_is_replaced_only_by_force() -> None:
    scenario = simrun.example("smoke")
    table = simrun.run(scenario, until="6min", out="edited").folder / "cdn.csv"
    original = table.read_text()
    table.write_text("mine")
    with pytest.raises(simrun.SimrunError, match="cdn.csv: it has been changed"):
        simrun.run(scenario, until="6min", out="edited")
    assert table.read_text() == "mine"
    simrun.run(scenario, until="6min", out="edited", force=True)
    assert table.read_text() == original


def test_a_replacement_that_was_killed_is_read_as_complete() -> None:
    scenario = simrun.example("smoke")
    old, new = (simrun.run(scenario, until=until, out=until) for until in ("6min", "7min"))
    expected = {name: new.table(name) for name in new.names}
    manifest = new.manifest
    # The state after one of the new tables has moved.
    (old.folder / "stale.csv").write_text("a\n1\n")
    committed = new.folder.rename(old.folder / ".new.committed")
    (committed / ".plan").write_text("run.json\0stale.csv")
    (old.folder / "run.json").unlink()
    (committed / "cdn.csv").rename(old.folder / "cdn.csv")
    mixed = simrun.Results(old.folder)
    assert mixed.names == list(expected)
    assert all(mixed.table(name).equals(table) for name, table in expected.items())
    assert mixed.manifest == manifest
    with pytest.raises(RuntimeError, match="another run by now"):
        old.table("timeseries")


def test_the_same_scenario_is_the_same_evening_as_file_and_as_dictionary() -> None:
    scenario = simrun.example("smoke")
    file = scenario.folder / "smoke.json"
    first = simrun.run(scenario, until="6min", out="a")
    second = simrun.run(file, until="6min", out="b")
    assert first.manifest["digest"] == second.manifest["digest"]
    assert (first.folder / "sessions.csv").read_bytes() == (second.folder / "sessions.csv").read_bytes()


def test_a_comparison_has_differences_and_draws_them() -> None:
    policies = ["lru", "fifo"]
    choice = simrun.compare(simrun.example("smoke"), {"cdn.edge.policy": policies}, replications=2, until="6min")
    assert set(choice.differences.configuration) == {"cdn.edge.policy=lru", "cdn.edge.policy=fifo"}
    assert list(choice.figures.columns) == ["cdn.edge.policy=lru", "cdn.edge.policy=fifo"]
    assert "origin_bytes" in choice.plot_differences("origin_bytes").get_xlabel()
    assert len(choice.plot("edge_utilisation").lines) == 2
    with pytest.raises(KeyError, match="no metric 'nosuch'"):
        choice.plot("nosuch")


def test_an_empty_output_folder_is_refused() -> None:
    with pytest.raises(ValueError, match="out needs a path"):
        simrun.run(simrun.example("smoke"), out="")


def test_a_comparison_over_days_makes_one_replication() -> None:
    choice = simrun.compare(simrun.example("smoke"), {"cdn.edge.policy": ["lru", "fifo"]}, days=2)
    assert choice.summary.replication.nunique() == 1
    assert "upstream_bytes" in set(choice.differences.metric)


def test_a_comparison_takes_the_options_of_the_command() -> None:
    smoke, disks = simrun.example("smoke"), {"cdn.edge.disk": ["5GB", "80GB"]}
    choice = simrun.compare(smoke, disks, replications=2, until="6min", shadow=True, rank_by="origin", html=False)
    assert list(choice.ranking.configuration) == ["cdn.edge.disk=80GB", "cdn.edge.disk=5GB"]
    assert set(choice.ranking.ranked_by) == {"origin.origin_bytes"} and not choice.page.exists()
    with pytest.raises(simrun.SimrunError, match="threshold met"):
        simrun.compare(smoke, disks, replications=1, until="6min", fail_if=["origin_bytes.mean > 0"])


def test_whole_scenarios_are_compared_and_stressed(tmp_path: Path) -> None:
    files = [tmp_path / "buy.json", tmp_path / "own.json"]
    for file, sites in zip(files, [0, [{"name": "east", "link": "1Gbit/s"}]]):
        scenario = {
            "name": file.stem,
            "fidelity": "caches",
            "duration": "2d",
            "warmup": "1d",
            "catalog": {"manifest": "none", "rungs": ["4Mbit/s"], "titles": 100, "lengths": [{"share": 1, "mean": "40min"}]},
            "viewers": {"memberships": 5000, "access": [{"share": 1, "rate": "20Mbit/s"}]},
            "cdn": {"edge": {"sites": sites}, "providers": [{"name": "vendor", "contracts": [{"per_gb": [{"price": 0.5}]}]}]},
        }
        file.write_text(json.dumps(scenario))
    choice = simrun.compare(files, stress=True, out=tmp_path / "choice")
    assert choice.recommendation[["assumption", "configuration", "reference"]].values.tolist() == [["", "own.json", "buy.json"]]
    assert "buy.json" in set(choice.break_even.winner_below) and "double-catalog" in set(choice.stress.stress)
    growth = simrun.headroom(files[1], growth=0.5, out=tmp_path / "growth").growth
    assert growth is not None and growth.month.is_monotonic_increasing and growth.entity[0] == "east"
    with pytest.raises(TypeError, match="list of files"):
        simrun.compare([])


def test_what_if_gives_the_difference_and_a_scenario_to_keep() -> None:
    small = {"viewers.memberships": 300}
    result = simrun.what_if(simrun.example("smoke"), {"cdn.edge.policy": "sieve"}, growth=2, both=small, days=2)
    hours = result.difference.query("metric == 'month_viewing_hours'").iloc[0]
    assert hours["changed"] / hours["today"] == pytest.approx(3, rel=0.2)
    assert "200 % more viewers" in result.answer
    kept = simrun.run(result.scenario).summary.query("metric == 'month_viewing_hours'")
    assert kept["value"].iloc[0] == hours["changed"]


def test_the_runbook_has_a_row_for_each_part_and_fault() -> None:
    small = {"viewers.memberships": 300, "cdn.steering": {}}
    book = simrun.runbook(simrun.example("smoke"), small, only="origin", duration="3min", days=2)
    assert list(book.parts.part) == ["origin"] and book.page.exists()
    assert book.parts.outage[0] in set(book.faults.outage) and "for=3min" in book.parts.outage[0]


def test_the_advice_of_headroom_can_be_applied() -> None:
    smoke, steering = simrun.example("smoke"), {"cdn.steering": {}}
    advice = simrun.headroom(smoke, steering, target=0.5)
    assert advice.links.add_gbps.sum() > 0 and len(advice.failures) == 3
    assert simrun.headroom(smoke, {**steering, **advice.changes}, target=0.5).changes == {}


def test_find_returns_a_value_or_none() -> None:
    def search(condition: str) -> simrun.Search:
        return simrun.find(simrun.example("smoke"), "cdn.edge.servers", (1, 3), condition, replications=1, until="6min")

    assert search("sessions > 0").value == "1"
    assert search("sessions < 0").value is None


def test_a_log_is_fitted_and_replayed() -> None:
    log = Path("edge.log")
    with log.open("w") as file:
        for second, viewer in ((s, v) for s in range(0, 900, 4) for v in range(20) if 0 <= s - 20 * v < 400):
            request = f"GET /vod/title{viewer % 3}/720p/seg-{second // 4 - 5 * viewer}.m4s HTTP/1.1"
            time = f"01/Mar/2026:20:{second // 60:02}:{second % 60:02} +0000"
            file.write(f'10.0.0.{viewer} - - [{time}] "{request}" 200 1000000 "-" "player"\n')
    with pytest.warns(UserWarning, match="full when counting began"):
        rows = simrun.cache(log, ["lru", "fifo"], ["200MB"], warmup="1min")
    assert list(rows.policy) == ["lru", "fifo"]
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        fitted = simrun.fit(log, "fit/edge.json", disks={"edge": "1GB"}, time_zone="-05:00")
    assert simrun.load(fitted.scenario)["start"].startswith("15:00")
    assert "edge_gbps" in set(simrun.run(fitted.scenario, against=fitted.measured).table("against").metric)


def test_a_sweep_goes_on_where_it_stopped() -> None:
    def sweep(disk: str) -> simrun.Results:
        scenario = simrun.example("smoke")
        scenario["cdn"]["edge"]["disk"] = disk
        return simrun.sweep(scenario, {"cdn.edge.policy": ["lru", "fifo"]}, until="6min", jobs=2)

    small = sweep("40GB")
    manifests = sorted(small.folder.glob("runs/*/run.json"))
    assert len(manifests) == 2
    times = [path.stat().st_mtime_ns for path in manifests]
    assert sweep("40GB").summary.equals(small.summary)
    assert [path.stat().st_mtime_ns for path in manifests] == times
    # Results of another scenario are none of this one.
    sweep("80GB")
    assert all(path.stat().st_mtime_ns > time for path, time in zip(manifests, times, strict=True))


def test_mistakes_are_told_in_the_words_of_simrun() -> None:
    scenario = simrun.example("smoke")
    scenario.check()
    assert scenario.complete()["player"]
    scenario["durration"] = "1h"
    with pytest.raises(simrun.BadInput, match=r"^scenario:\d+:\d+ \(durration\).*'duration'"):
        scenario.check()
    with pytest.raises(simrun.BadInput, match="polcy.*policy"):
        simrun.run(simrun.example("smoke"), {"cdn.edge.polcy": "lru"})
    with pytest.raises(TypeError, match="are a list"):
        simrun.compare(simrun.example("smoke"), {"viewers.memberships": "23"})
    with pytest.raises(simrun.BadInput, match="nosuch.json"):
        simrun.run("nosuch.json")
    with pytest.raises(ValueError, match="there are .*smoke"):
        simrun.example("smokes")
    with pytest.raises(FileNotFoundError, match="no results"):
        simrun.Results("nowhere")


def test_progress_keeps_what_is_no_progress(capsys: pytest.CaptureFixture[str]) -> None:
    import os
    import pty

    terminal, line = pty.openpty()
    os.write(line, b"\rpeak  1%  1M events/s\rpeak  52%  1M events/s  3s left\r      \rsimrun: a warning\n")
    os.close(line)
    assert Progress().follow(terminal) == "simrun: a warning"
    assert "52%" in capsys.readouterr().err


def test_the_notebook_runs_and_prints_what_it_shows() -> None:
    nbformat = pytest.importorskip("nbformat")
    client = pytest.importorskip("nbclient")
    path = Path(__file__).parents[1] / "examples" / "evening.ipynb"
    shown = nbformat.read(path, as_version=4)
    run = nbformat.read(path, as_version=4)
    client.NotebookClient(run, timeout=300, kernel_name="python3").execute()

    def texts(notebook: object) -> list[list[str]]:
        # Results and what is printed; not pictures, progress and what libraries say on the standard error.
        return [
            [
                output.get("text") or output["data"].get("text/html", output["data"]["text/plain"])
                for output in cell.get("outputs", [])
                if output["output_type"] == "execute_result" or output.get("name") == "stdout"
            ]
            for cell in notebook.cells  # type: ignore[attr-defined]
        ]

    assert texts(run) == texts(shown)


def test_a_plugin_is_ranked_between_lru_and_the_bounds() -> None:
    Path("mine.py").write_text(
        "class LRU:\n"
        "    def __init__(self, capacity): self.order = {}\n"
        "    def on_miss(self, request): self.order[request.id] = None\n"
        "    def on_hit(self, request): self.order[request.id] = self.order.pop(request.id)\n"
        "    def evict(self, request): self.order.pop(victim := next(iter(self.order))); return victim\n"
    )
    choice = simrun.compare(
        simrun.example("smoke"),
        {"cdn.edge.policy": ["lru", "plugin:mine", "score:max(uses, title_rate)"]},
        {"viewers.memberships": 100, "cdn.edge.disk": "5GB", "cdn.edge.prefill": "empty"},
        days=1,
        bounds=True,
        plugins={"mine": "mine.py"},
    )
    ranking = choice.ranking.set_index("configuration")
    ratios = ranking["byte_hit_ratio"]
    assert ratios["cdn.edge.policy=plugin:mine"] == ratios["cdn.edge.policy=lru"] < ratios["offline bound"]
    assert ranking["gap_closed_share"]["cdn.edge.policy=plugin:mine"] == 0
    assert ranking["rank"].count() == 3


def test_a_policy_must_be_a_file() -> None:
    class Policy:
        pass

    with pytest.raises(TypeError, match=r"plugins\['mine'\] must be the path of a Python file.*save the class"):
        simrun.run(simrun.example("smoke"), days=2, plugins={"mine": Policy})


def test_the_types_hold() -> None:
    pytest.importorskip("mypy")
    source = Path(__file__).parents[1]
    result = subprocess.run([sys.executable, "-m", "mypy"], cwd=source, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout


def test_the_demo_ends_with_its_pages() -> None:
    result = subprocess.run([sys.executable, "-m", "simrun.demo"], capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    assert "hot-title-placement" in result.stdout
    assert json.loads(Path("reports/smoke-compare/run.json").read_text())["status"] == "complete"


def test_a_comparison_passes_its_warnings_on() -> None:
    cold = {"cdn.edge.disk": "100TB", "cdn.edge.prefill": "empty", "cdn.history": "0s"}
    with pytest.warns(simrun.SimrunWarning, match="had not filled") as caught:
        choice = simrun.compare(simrun.example("smoke"), {"cdn.edge.policy": ["lru", "fifo"]}, cold, until="7min", replications=1)
    assert list(choice.warnings.code) == ["cold-cache", "cold-cache"]
    assert list(choice.warnings.configuration) == ["cdn.edge.policy=lru", "cdn.edge.policy=fifo"]
    assert [warning.filename for warning in caught] == [__file__, __file__]


def test_a_formula_is_found_in_the_working_folder() -> None:
    Path("mine.score").write_text("uses")
    result = simrun.run(simrun.example("smoke"), {"cdn.edge.policy": "score:mine.score"}, until="7min")
    assert result.manifest["scenario"]["cdn"]["edge"]["policy"] == "score:uses"
