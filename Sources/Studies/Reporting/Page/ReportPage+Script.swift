extension ReportPage {
  /// Sorts a table by a column whose heading is clicked, and filters its rows.
  ///
  /// It is the same on every page, and reads the cells as text only.
  static let script = """
    for (const box of document.querySelectorAll(".sortable")) {
      const body = box.querySelector("tbody"), heads = [...box.querySelectorAll("th")];
      const filter = Object.assign(document.createElement("input"), {type: "search", placeholder: "Filter rows"});
      filter.setAttribute("aria-label", filter.placeholder);
      filter.oninput = () => {
        for (const row of body.rows) row.hidden = !row.textContent.toLowerCase().includes(filter.value.toLowerCase());
      };
      box.before(filter);
      heads.forEach((head, column) => {
        const button = Object.assign(document.createElement("button"), {textContent: head.textContent});
        const isNumber = head.classList.contains("number"), text = row => row.cells[column].textContent;
        const number = row => parseFloat(text(row).replaceAll("\\u202f", ""));
        button.onclick = () => {
          const was = head.getAttribute("aria-sort"), sign = (was ? was == "ascending" : isNumber) ? -1 : 1;
          for (const other of heads) other.removeAttribute("aria-sort");
          head.setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
          body.append(...[...body.rows].sort((a, b) => isNumber
            ? isNaN(number(a)) - isNaN(number(b)) || sign * (number(a) - number(b)) || 0
            : sign * text(a).localeCompare(text(b), "en", {numeric: true})));
        };
        head.replaceChildren(button);
      });
      box.classList.add("live");
    }

    """
}
