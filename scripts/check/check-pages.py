"""Checks report pages in Chromium: nothing is cut off, the console is clean, and tables and menus work.

usage: check-pages.py PAGE...

A page of what-if needs the same question with other prices in a folder FOLDER-repriced.
"""

import csv
import itertools
import re
import shutil
import sys
from pathlib import Path

from playwright.sync_api import Browser, Page, sync_playwright  # type: ignore[import-not-found]

# Charts on a phone and the raw tables of the folded sections scroll sideways; nothing else may.
CUT_OFF = """() => {
  for (const section of document.querySelectorAll("details.section")) section.open = true;
  const found = [], root = document.documentElement;
  if (root.scrollWidth > root.clientWidth) found.push("the page scrolls sideways");
  for (const box of document.querySelectorAll(".choices, .choices td, .brief, .key-figures div, .facts dd"))
    if (box.scrollWidth > box.clientWidth + 1) found.push("cut off: " + box.textContent.slice(0, 60));
  for (const chart of document.querySelectorAll("svg")) {
    const frame = chart.getBoundingClientRect();
    // A timeline is drawn for a wide and for a narrow screen, and one of the two is hidden.
    if (!frame.width && chart.closest(".timeline")) continue;
    if (frame.width < 0.75 * chart.viewBox.baseVal.width) found.push("too small: " + chart.ariaLabel.slice(0, 40));
    for (const label of chart.querySelectorAll("text")) {
      const box = label.getBoundingClientRect();
      if (box.width && (box.left < frame.left - 1 || box.right > frame.right + 1 || box.bottom > frame.bottom + 1))
        found.push("label cut off: " + label.textContent);
    }
  }
  for (const wide of document.querySelectorAll(".timeline.wide"))
    if (!wide.closest("[hidden]") && !wide.offsetWidth == !wide.nextElementSibling.offsetWidth)
      found.push("not one width of a timeline is shown");
  if (document.querySelector("img, main b:not(.key-figures b)")) found.push("a name became markup");
  return found;
}"""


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
        problems += page.evaluate(CUT_OFF) if index == 1 else []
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
    new = differences(repriced, "price")
    for name, old in differences(folder, "price").items():
        if new[name] != old:
            page.locator(f'.prices input[value="{max(old):g}"]').fill(str(max(new[name])))
    shown = page.locator(".lead").inner_text().partition("the month costs")[2]
    is_updated = bool(shown) and f"the month costs{shown}</p>" in (repriced / "report.html").read_text(encoding="utf-8")
    return check_bills(page, repriced) + ([] if is_updated else [f"after the edit, the month costs{shown}"])


def check(browser: Browser, file: Path, width: int, scripts: bool) -> list[str]:
    page = browser.new_page(viewport={"width": width, "height": 900}, java_script_enabled=scripts)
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
        problems += check_menu(page)
    if page.locator(".prices").count():
        problems += check_bills(page, file.parent)
        problems += check_prices(page, file.parent) if scripts else []
    page.close()
    return [f"{file.parent.name} at {width} px, scripts {'on' if scripts else 'off'}: {text}" for text in problems]


def main() -> int:
    cases = list(itertools.product(map(Path, sys.argv[1:]), [1400, 400], [True, False]))
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        problems = [problem for case in cases for problem in check(browser, *case)]
    print("\n".join(problems) or f"{len(cases)} views of the pages are clean")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
