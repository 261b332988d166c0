package import BackendModel
public import TextFormats

/// The services behind a play button.
@usableFromInline package struct ServicesSettings: SettingsGroup, Equatable {
  /// The API gateway.
  package var gateway = GatewaySettings()
  /// The relational store of accounts and billing.
  package var relational = RelationalSettings()
  /// The wide-column store of what was watched.
  package var history = HistorySettings()
  /// The search cluster.
  package var search = SearchSettings()
  /// The object store behind the origin; left out, `cdn.origin` says how long it takes.
  package var objectStore: ObjectStoreSettings?

  /// A small back end.
  @usableFromInline package init() {}

  /// The table of `services`.
  @usableFromInline package static var settings: SettingsTable<ServicesSettings> {
    SettingsTable<ServicesSettings>("Back-end services.")
      .group("gateway", \.gateway, "The API gateway.")
      .group("relational", \.relational, "The relational store of accounts and billing.")
      .group("history", \.history, "The wide-column store of viewing history.")
      .group("search", \.search, "The search cluster.")
      .optionalGroup(
        "object_store", \.objectStore,
        "The object store behind the origin; if omitted, 'cdn.origin' sets the latency.")
  }

  /// The part of the services that serves `share` of the platform.
  package func scaled(by share: Double) -> ServicesSettings {
    var scaled = self
    scaled.gateway = gateway.scaled(by: share)
    scaled.relational = relational.scaled(by: share)
    scaled.history = history.scaled(by: share)
    scaled.search = search.scaled(by: share)
    scaled.objectStore = objectStore?.scaled(by: share)
    return scaled
  }
}
