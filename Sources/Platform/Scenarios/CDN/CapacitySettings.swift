package import TextFormats

/// How capacity is planned: the utilisation to stay within, and the sizes that can be bought.
package struct CapacitySettings: SettingsGroup, Equatable {
  package var target = 0.8
  /// In bit/s.
  package var portSizes: [Int64] = [1, 10, 100, 400].map { $0 * 1_000_000_000 }
  package var diskBytes: Int64 = 1_000_000_000_000

  package init() {}

  package static var settings: SettingsTable<CapacitySettings> {
    SettingsTable<CapacitySettings>("The capacity plan of headroom and compare; it does not change the simulation.")
      .fraction("target", \.target, 0.01...1, "Utilisation that no link, server or disk should exceed.")
      .value(
        "port_sizes", \.portSizes,
        .list(.quantity(.bitRate, 1_000_000...1_000_000_000_000_000), 1...100, initial: 10_000_000_000),
        "Sizes of the ports that can be bought."
      )
      .bytes("disk_size", \.diskBytes, 1_000_000...1_000_000_000_000_000, "Size of a disk that can be bought.")
  }
}
