"""Checks report pages in Chromium: no label is cut off or overlaps, the console is clean, and the scripts work.

usage: check-pages.py PAGE...

A page of what-if needs the same question with other prices in a folder FOLDER-repriced, or its prices are not edited.
"""

import csv
import itertools
import re
import shutil
import sys
from pathlib import Path

from playwright.sync_api import Browser, Page, sync_playwright  # type: ignore[import-not-found]

# The raw tables of the folded sections scroll sideways in their boxes; nothing else may.
CUT_OFF = """() => {
  for (const section of document.querySelectorAll("details.section")) section.open = true;
  const found = [], root = document.documentElement;
  if (root.scrollWidth > root.clientWidth) found.push("the page scrolls sideways");
  for (const box of document.querySelectorAll("figure, .choices, .choices td, .brief, .key-figures div, .facts dd"))
    if (box.scrollWidth > box.clientWidth + 1) found.push("cut off: " + box.textContent.slice(0, 60));
  for (const chart of document.querySelectorAll("svg")) {
    const frame = chart.getBoundingClientRect(), name = chart.ariaLabel.slice(0, 40);
    // A chart is drawn for a wide and for a narrow screen, and one of the two is hidden.
    if (!frame.width) continue;
    if (frame.width < 0.85 * chart.viewBox.baseVal.width) found.push("too small: " + name);
    const labels = [...chart.querySelectorAll("text")].map(label => [label.textContent, label.getBoundingClientRect()])
      .filter(([, box]) => box.width);
    labels.forEach(([text, box], index) => {
      if (box.left < frame.left - 1 || box.right > frame.right + 1 || box.top < frame.top - 1
        || box.bottom > frame.bottom + 1) found.push(`label cut off in ${name}: ${text}`);
      // The box of a text is higher than its letters.
      for (const [other, near] of labels.slice(index + 1))
        if (Math.min(box.right, near.right) - Math.max(box.left, near.left) > 1
          && Math.min(box.bottom, near.bottom) - Math.max(box.top, near.top) > 2)
          found.push(`labels overlap in ${name}: ${text}, and ${other}`);
    });
  }
  for (const wide of document.querySelectorAll(".wide"))
    if (!wide.closest("[hidden]") && !wide.offsetWidth == !wide.nextElementSibling.offsetWidth)
      found.push("not one width of a chart is shown");
  if (document.querySelector("img, main b:not(.key-figures b)")) found.push("a name became markup");
  return found;
}"""

# The line's position, whether it runs through all strips with its boxes on the screen, and the text of each box.
CURSOR = """timeline => {
  const line = timeline.querySelector(".cursor span").getBoundingClientRect();
  const strips = [...timeline.querySelectorAll(".strip")].map(strip => strip.getBoundingClientRect())
    .filter(box => box.width);
  const boxes = [...timeline.querySelectorAll(".cursor div")];
  return {
    x: line.left, texts: boxes.map(box => box.textContent),
    whole: line.height > 0 && line.top < strips[0].bottom && line.bottom >= strips.at(-1).bottom - 1
      && boxes.length >= strips.length && boxes.map(box => box.getBoundingClientRect())
        .every(box => box.left >= 0 && box.right <= document.documentElement.clientWidth)};
}"""


def check_cursor(page: Page) -> list[str]:
    """Moves the cursor of each timeline by mouse, by touch and by keys."""
    problems = []
    for number, timeline in enumerate(page.locator(".timeline:visible").all()):
        size = timeline.bounding_box()
        timeline.hover(position={"x": 0.35 * size["width"], "y": 30})
        pointed = timeline.evaluate(CURSOR)
        timeline.tap(position={"x": 0.9 * size["width"], "y": 30})
        tapped = timeline.evaluate(CURSOR)
        states = [pointed, tapped]
        for key in ["Home", "ArrowRight", "End"]:
            timeline.press(key)
            states.append(timeline.evaluate(CURSOR))
        first, second, last = states[2:]
        has_stops = len(timeline.locator(".cursor").get_attribute("data-places").split()) > 10
        if not all(state["whole"] and state["texts"][0] for state in states):
            problems.append(f"the cursor of timeline {number} does not cover its strips, or has no time")
        if has_stops and not (pointed["x"] <= tapped["x"] <= last["x"] and first["x"] <= second["x"] < last["x"]):
            problems.append(f"the cursor of timeline {number} does not follow pointer and keys")
        if has_stops and len({state["texts"][0] for state in states}) < 3:
            problems.append(f"the cursor of timeline {number} does not show its values")
        timeline.press("Escape")
        if timeline.locator(".cursor span").is_visible():
            problems.append(f"the cursor of timeline {number} stays after Escape")
    return problems


def check_values(page: Page, folder: Path) -> list[str]:
    """Compares the viewers that the cursor shows in the last window of a run with timeseries.csv."""
    timeline = page.locator(".places .timeline:visible")
    with (folder / "timeseries.csv").open(newline="", encoding="utf-8") as file:
        rows = [row for row in csv.DictReader(file) if row["metric"] == "concurrency" and row["entity"] == "all"]
    if not rows or {row["replication"] for row in rows} != {"0"}:
        return []
    timeline.press("End")
    texts = timeline.evaluate(CURSOR)["texts"]
    shown = [float(number.replace(",", "")) for text in texts for number in re.findall(r"[0-9][0-9.,]*", text)]
    viewers = float(rows[-1]["value"])
    is_right = any(abs(value - viewers) <= 0.005 * viewers for value in shown)
    return [] if is_right or not viewers else [f"the cursor shows {texts} for {viewers} viewers"]


def check_table(page: Page) -> list[str]:
    """Sorts the first sortable table by its first numeric column, and filters it."""
    table = page.locator(".sortable").first
    table.locator("th.number button").first.click()
    cells = table.locator("tbody tr").evaluate_all("rows => rows.map(row => row.querySelector('.number').textContent)")
    values = [float(cell.replace("\u202f", "")) for cell in cells]
    page.locator("input").first.fill("no such row")
    problems = [] if values == sorted(values, reverse=True) else ["the table was not sorted"]
    return problems + (["the table was not filtered"] if table.locator("tbody tr:visible").count() else [])


def check_menu(page: Page) -> list[str]:
    """Chooses each region and site for the timeline, and then the first view again."""
    menu = page.locator(".places select")
    first = page.locator(".places svg:visible").inner_html()
    problems: list[str] = []
    drawn = set()
    for index in range(1, min(menu.locator("option").count(), 20)):
        menu.select_option(index=index)
        paths = page.locator(".places svg:visible .plot path")
        if not paths.count() or not all(paths.evaluate_all("all => all.map(path => path.getBBox().width > 100)")):
            problems.append(f"place {index} is not drawn")
        drawn.add(page.locator(".places svg:visible").inner_html())
        problems += page.evaluate(CUT_OFF) + check_cursor(page) if index == 1 else []
    menu.select_option(index=0)
    if len(drawn) < 2 or page.locator(".places svg:visible").inner_html() != first:
        problems.append("the timeline does not follow the menu")
    return problems


def differences(folder: Path, metric: str) -> dict[str, list[float]]:
    """Both values of a metric in difference.csv, by entity."""
    with (folder / "difference.csv").open(newline="", encoding="utf-8") as file:
        rows = [row for row in csv.DictReader(file) if row["metric"] == metric]
    return {row["entity"]: [float(row[side] or 0) for side in ("today", "changed")] for row in rows}


def check_bills(page: Page, folder: Path) -> list[str]:
    """Compares the totals of the page with the bills in a folder."""
    shown = [
        float(re.sub(r"[^0-9.]", "", text)) for text in page.locator(".prices tfoot .number").all_inner_texts()[:2]
    ]
    billed = differences(folder, "cost_per_month")["all"]
    agree = all(abs(value - bill) <= 0.005 * bill for value, bill in zip(shown, billed, strict=True))
    return [] if agree else [f"the page has the bills {shown}, and {folder.name} has {billed}"]


def check_prices(page: Page, folder: Path) -> list[str]:
    """Types in the prices of the repriced run."""
    repriced = folder.with_name(f"{folder.name}-repriced")
    if not repriced.exists():
        return []
    new = differences(repriced, "price")
    for name, old in differences(folder, "price").items():
        if new[name] != old:
            page.locator(f'.prices input[value="{max(old):g}"]').fill(str(max(new[name])))
    shown = page.locator(".lead").inner_text().partition(" month costs")[2]
    is_updated = bool(shown) and f" month costs{shown}</p>" in (repriced / "report.html").read_text(encoding="utf-8")
    return check_bills(page, repriced) + ([] if is_updated else [f"after the edit, the month costs{shown}"])


def check(browser: Browser, file: Path, width: int, theme: str) -> list[str]:
    # Layout does not depend on the theme, so each theme also checks one setting of the scripts.
    scripts = theme == "light"
    page = browser.new_page(
        viewport={"width": width, "height": 900}, java_script_enabled=scripts, color_scheme=theme, has_touch=True
    )
    problems: list[str] = []
    page.on("console", lambda message: problems.append(f"console: {message.text}"))
    page.on("pageerror", lambda error: problems.append(f"error: {error}"))
    page.goto(file.absolute().as_uri())
    problems += page.evaluate(CUT_OFF)
    if scripts and page.locator(".sortable").count():
        problems += check_table(page)
    if page.locator(".places select:visible").count() != (page.locator(".places").count() if scripts else 0):
        problems.append("the menu of places must be shown with scripts, and only then")
    elif scripts and page.locator(".places").count():
        problems += check_values(page, file.parent) + check_menu(page)
    problems += check_cursor(page) if scripts else []
    if page.locator(".prices").count():
        problems += check_bills(page, file.parent)
        problems += check_prices(page, file.parent) if scripts else []
    page.close()
    return [f"{file.parent.name} at {width} px, {theme}: {text}" for text in problems]


def main() -> int:
    cases = list(itertools.product(map(Path, sys.argv[1:]), [1280, 390], ["light", "dark"]))
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        problems = [problem for case in cases for problem in check(browser, *case)]
    print("\n".join(problems) or f"{len(cases)} views of the pages are clean")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
