import Scenarios
import SimEngine

/// A class of devices as the sites use it: what it can play of this catalog.
struct DeviceClass: Sendable {
  /// Name, for tables.
  let name: String
  /// Numbers of the codecs that it decodes, best liked first.
  let codecs: [Int]
  /// Renditions that it asks for, counted from the lowest; at least one.
  let qualitiesByEncode: [Int]
  /// How fast it decodes.
  let settings: DeviceSettings

  @inline(__always)
  func qualities(title: Int, catalog: Catalog) -> Int { qualitiesByEncode[Int(catalog.titles[title].encode)] }

  /// The codec in which it plays a title: the first that it likes among those that the title is there in.
  func codec(title: Int, catalog: Catalog) -> Int {
    for codec in codecs where catalog.isEncoded(title: title, codec: codec) { return codec }
    preconditionFailure("a checked scenario has a codec that every title and every device has")
  }

  /// The classes of a scenario; without any, one that plays everything, in the codec with the lowest rate.
  static func classes(of viewers: ViewerSettings, catalog: Catalog) -> [DeviceClass] {
    var given = viewers.devices
    if given.isEmpty {
      var any = DeviceSettings()
      any.name = "any"
      any.codecs = [DeviceSettings.everyCodec]
      any.height = .max
      given = [any]
    }
    return given.map { device in
      DeviceClass(
        name: device.name,
        codecs: device.preferredCodecs(among: catalog.codecNames, rates: catalog.codecRates).map { name in
          guard let codec = catalog.codecNames.firstIndex(of: name) else {
            preconditionFailure("a checked scenario has no device with an unknown codec: '\(name)'")
          }
          return codec
        },
        qualitiesByEncode: catalog.encodes.map { max(1, $0.pictures.count { $0.height <= device.height }) },
        settings: device)
    }
  }
}
