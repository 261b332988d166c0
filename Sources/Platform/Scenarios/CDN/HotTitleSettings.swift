package import SimEngine
package import TextFormats

/// The two groups into which `cdn.hot_titles` divides the titles.
package enum TitleSide: Int, CaseIterable, Sendable, BitwiseCopyable {
  case hot, rest

  /// The name of its key, and of its rows in the results.
  package var name: String { self == .hot ? "hot" : "rest" }
}

/// Routing by title: the most popular titles are served from one place, and the long tail from another.
package struct HotTitleSettings: SettingsGroup, Equatable {
  package static let edge = "edge"
  package static let origin = "origin"

  package var share = 0.1
  package var hot = Self.edge
  package var rest = Self.origin
  /// The local time of day at which the hot set is chosen.
  package var at = EdgeSettings().fillStart

  package init() {}

  package subscript(side: TitleSide) -> String { side == .hot ? hot : rest }

  /// The sides that can have any titles.
  package var usedSides: [TitleSide] { share == 0 ? [.rest] : share == 1 ? [.hot] : TitleSide.allCases }

  /// Whether the edge, the origin or a provider serves any titles.
  package func uses(_ name: String) -> Bool { usedSides.contains { self[$0] == name } }

  package static var settings: SettingsTable<HotTitleSettings> {
    SettingsTable<HotTitleSettings>(
      """
      Routing of on-demand sessions by the popularity of their title. A session keeps its route. A title without \
      forecast plays is hot only if 'share' is 1.
      """
    )
    .fraction(
      "share", \.share, "Share of the titles that are hot: those with the most plays in the nightly forecast."
    )
    .marked(.called("share of hot titles"))
    .text("hot", \.hot, "Who serves the hot titles: \"edge\", \"origin\" or the name of one of 'cdn.providers'.")
    .text("rest", \.rest, "Who serves the other titles: \"edge\", \"origin\" or the name of one of 'cdn.providers'.")
    .clock(
      "at", \.at.nanoseconds,
      """
      Local time of day at which the hot titles are chosen. Keep it at or before cdn.edge.fill_start, because \
      placement fills only the titles that are then on the edge.
      """
    )
    .required("share")
  }
}

extension Scenario {
  /// `cdn.hot_titles`, unless it leaves every title on the edge.
  package var titleRouting: HotTitleSettings? {
    guard kind == .platform, let settings = cdn.hotTitles else { return nil }
    return settings.usedSides.allSatisfy { settings[$0] == HotTitleSettings.edge } ? nil : settings
  }

  /// Which of `providerPoints` serves one side to the viewers of a site; `nil` for the edge.
  package func providerPoint(of side: TitleSide, site: Int) -> Int? {
    guard let settings = titleRouting, settings.usedSides.contains(side) else { return nil }
    return providerPoint(named: settings[side], site: site)
  }

  /// The origin as a provider without hits, if it serves viewers.
  var originProvider: ProviderSettings? {
    guard titleRouting?.uses(HotTitleSettings.origin) == true else { return nil }
    var price = PriceStepSettings()
    price.price = cdn.prices.egressPerGB
    var contract = ContractSettings()
    contract.perGB = [price]
    var provider = ProviderSettings()
    provider.name = HotTitleSettings.origin
    provider.hitRatio = 0
    provider.extraRoundTrip = cdn.origin.extraRoundTrip
    // From its front end to its storage. A shorter time would narrow the windows of exact mode.
    provider.originLatency = .milliseconds(5)
    provider.contracts = [cdn.origin.contract ?? contract]
    return provider
  }

  /// Checks the names in `cdn.hot_titles`, and the origin's contract.
  func checkHotTitles(_ report: (String, String, String?) -> Void) {
    if cdn.origin.contract?.regions.isEmpty == false {
      report("cdn.origin.contract.regions", "the origin has one contract for all regions", "remove it")
    }
    guard let settings = cdn.hotTitles else { return }
    let builtIn = [HotTitleSettings.edge, HotTitleSettings.origin]
    let names = builtIn + cdn.providers.map(\.name)
    for (number, provider) in cdn.providers.enumerated() where builtIn.contains(provider.name) {
      report(
        "cdn.providers[\(number)].name", "'\(provider.name)' has its own meaning in cdn.hot_titles",
        "rename the vendor")
    }
    for side in TitleSide.allCases {
      let key = "cdn.hot_titles.\(side.name)"
      if !names.contains(settings[side]) {
        report(
          key, "there is no vendor '\(settings[side])'",
          NameSuggestion.phrase(for: settings[side], in: names) ?? "use one of \(names.joined(separator: ", "))")
      } else if settings[side] == HotTitleSettings.edge, !cdn.edge.ownsSites {
        report(key, "\"edge\" \(needsSites)", "name a vendor, or \"origin\"")
      }
    }
  }
}
