extension ReportPage {
  /// Sorts a table by a column whose heading is clicked, filters its rows, and draws the choice of a `PlaceMenu`.
  ///
  /// It is the same on every page, and reads cells and names as text only.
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
    function draw(plot, curve) {
      const [left, right, top, bottom] = plot.dataset.box.split(" ").map(Number), [most, code] = curve.split(":");
      const add = (tag, attributes, text = "") => {
        const element = plot.appendChild(document.createElementNS(plot.namespaceURI, tag));
        for (const name in attributes) element.setAttribute(name, attributes[name]);
        element.textContent = text;
      };
      const up = share => bottom - share * (bottom - top), steps = code.match(/../g);
      const format = {notation: "compact", maximumSignificantDigits: 3};
      plot.replaceChildren();
      for (const share of [0, 0.5, 1]) {
        if (share) add("line", {class: "grid", x1: left, x2: right, y1: up(share), y2: up(share)});
        add("text", {class: "tick end", x: left - 7, y: up(share) + 4}, (share * most).toLocaleString("en", format));
      }
      const across = index => left + index / steps.length * (right - left);
      const path = steps.map((step, index) => step == "--" ? "" : (index && steps[index - 1] != "--" ? "L" : "M")
        + across(index) + " " + up(parseInt(step, 36) / 1000) + "H" + across(index + 1));
      add("path", {class: "line s0", d: path.join("")});
      const cursor = plot.closest(".timeline").querySelector(".cursor");
      const strip = [...plot.ownerSVGElement.querySelectorAll(".strip")].indexOf(plot.closest(".strip"));
      const texts = cursor.dataset.places.split(" ").map(place => {
        const step = steps[Math.min(steps.length - 1, Math.floor(place * steps.length))];
        return step == "--" ? "" : (parseInt(step, 36) / 1000 * most).toLocaleString("en", format);
      });
      cursor.querySelectorAll("div")[strip].dataset.values = ["", ...texts].join("\\t");
    }
    for (const box of document.querySelectorAll(".places")) {
      const menu = box.querySelector("select"), [first, chosen] = box.querySelectorAll(":scope > div");
      menu.onchange = () => {
        const curves = menu.selectedOptions[0].dataset.curves?.split(";");
        first.hidden = !!curves;
        chosen.hidden = !curves;
        for (const chart of curves ? chosen.querySelectorAll("svg") : [])
          chart.querySelectorAll(".plot").forEach((plot, index) => draw(plot, curves[index]));
      };
      menu.parentNode.hidden = false;
    }

    """
}
