package import Reporting
import TextFormats

/// Two monthly bills by price, in which a reader can edit the prices.
///
/// Each line is proportional to its price, so the script only scales and adds.
package struct PriceSheet: Sendable {
  /// `upgrades` is what the upgrade of the changed side costs at this price, minus that of today.
  package typealias Line = (
    subject: String, unit: String, price: Double, today: Double, changed: Double, upgrades: Double
  )

  private let lines: [Line]
  private let currency: Currency
  private let negligibleShare: Double

  /// - Parameter negligibleShare: bills that differ by a smaller share are the same.
  package init(_ lines: [Line], in currency: Currency, negligibleShare: Double) {
    self.lines = lines
    self.currency = currency
    self.negligibleShare = negligibleShare
  }

  /// The difference of the bills for the first sentence of the page, in which the script replaces it.
  package var clause: String {
    "the month costs \(amounts[0])" + (amounts[1] == amounts[0] ? "" : ", or \(amounts[1]) after upgrades")
  }

  package var isUnchanged: Bool { amounts.allSatisfy { $0 == "the same" } }

  /// The difference of the bills in words, without the upgrades and with them.
  private var amounts: [String] {
    let least = negligibleShare * lines.map(\.today).reduce(0, +)
    let extra = lines.map { $0.changed - $0.today }.reduce(0, +)
    return [extra, lines.map(\.upgrades).reduce(extra, +)].map {
      abs($0) > least ? "\(currency.text(abs($0))) \($0 > 0 ? "more" : "less")" : "the same"
    }
  }

  var html: String {
    let totals = (today: lines.reduce(0) { $0 + $1.today }, changed: lines.reduce(0) { $0 + $1.changed })
    let hasCents = min(totals.today, totals.changed) < 1_000
    let symbol = SVGText.escaped(String(currency.text(0).dropLast()))
    func money(_ amount: Double) -> String {
      let parts = DisplayNumber.fixed(abs(amount), decimals: hasCents ? 2 : 0).split(separator: ".")
      let whole = DisplayNumber.grouped(Double(parts[0]) ?? 0).replacing("\u{202F}", with: ",")
      return symbol + whole + (parts.count > 1 ? ".\(parts[1])" : "")
    }
    func cells(_ today: Double, _ changed: Double) -> String {
      let sign = money(changed - today) == money(0) ? "" : changed < today ? "-" : "+"
      return [money(today), money(changed), sign + money(changed - today)].map { "<td class=\"number\">\($0)</td>" }
        .joined()
    }
    let rows = lines.map { line in
      """
      <tr data-costs="\(line.today) \(line.changed) \(line.upgrades)"><td><label><span>\(SVGText.escaped(line.subject))</span>\(symbol)\
      <input type="number" min="0" step="any" value="\(NumberText.shortest(line.price))" autocomplete="off" required \
      readonly> <small>\(SVGText.escaped(line.unit))</small></label></td>\(cells(line.today, line.changed))</tr>

      """
    }
    let heads = ["today", "with it", "difference"].map { "<th class=\"number\">\($0)</th>" }.joined()
    return """
      <div class="table brief prices" data-symbol="\(symbol)" data-decimals="\(hasCents ? 2 : 0)" \
      data-negligible="\(negligibleShare)" data-clause="\(SVGText.escaped(clause))">
      <p class="remark" hidden>Edit a price to recompute both bills and the headline. The rest keeps the scenario's prices.</p>
      <table>
      <thead><tr><th>price</th>\(heads)</tr></thead>
      <tbody>
      \(rows.joined())</tbody>
      <tfoot aria-live="polite"><tr class="marked"><td>total</td>\(cells(totals.today, totals.changed))</tr></tfoot>
      </table></div>

      """
  }

  static let script = """
    for (const sheet of document.querySelectorAll(".prices")) {
      const {symbol, decimals, negligible, clause} = sheet.dataset;
      const format = {minimumFractionDigits: decimals, maximumFractionDigits: decimals};
      const money = amount => isFinite(amount) ? symbol + Math.abs(amount).toLocaleString("en", format) : "?";
      const show = (row, [today, changed]) => {
        const sign = money(changed - today) == money(0) ? "" : changed < today ? "-" : changed > today ? "+" : "";
        [money(today), money(changed), sign + money(changed - today)].forEach((text, i) => row.cells[i + 1].textContent = text);
      };
      const lead = document.querySelector(".lead"), sentence = lead.textContent;
      const rounded = size => size >= 1e9 ? size / 1e9 + " billion" : size >= 1e6 ? size / 1e6 + " million"
        : size.toLocaleString("en", {maximumSignificantDigits: 3}).replace(/[.].$/, "$&0");
      const headline = ([today, changed, upgrades]) => {
        const [billed, total] = [changed - today, changed - today + upgrades].map(extra => !isFinite(extra) ? "?"
          : Math.abs(extra) <= negligible * today ? "the same"
          : symbol + rounded(+Math.abs(extra).toPrecision(3)) + (extra > 0 ? " more" : " less"));
        return `the month costs ${billed}` + (total == billed ? "" : `, or ${total} after upgrades`);
      };
      sheet.oninput = () => {
        const totals = [0, 0, 0];
        for (const row of sheet.querySelector("tbody").rows) {
          const field = row.querySelector("input"), factor = field.validity.valid ? field.value / field.defaultValue : NaN;
          const costs = row.dataset.costs.split(" ").map(cost => cost * factor);
          costs.forEach((cost, side) => totals[side] += cost);
          show(row, costs);
        }
        show(sheet.querySelector("tfoot tr"), totals);
        // The clause may begin a sentence.
        lead.textContent = sentence.replace(clause.slice(1), () => headline(totals).slice(1));
      };
      for (const field of sheet.querySelectorAll("input")) field.readOnly = false;
      sheet.querySelector("p").hidden = false;
    }

    """
}
