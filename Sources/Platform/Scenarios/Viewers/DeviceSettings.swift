package import SimEngine
package import TextFormats

/// One class of devices: what it can decode and show, and how fast.
///
/// The decoding times are assumptions for hardware decoders of each class; measured ones belong in the scenario.
package struct DeviceSettings: SettingsGroup, Equatable {
  /// Name, for tables.
  package var name = ""
  /// Weight of the class among the viewers.
  package var share = 1.0
  /// Codecs that it decodes, best liked first; by the names of `catalog.codecs`.
  package var codecs = ["h264"]
  /// Lines of the highest resolution that it asks for.
  package var height = 4_320
  /// Time to decode a picture, apart from its size.
  package var pictureTime = SimDuration.milliseconds(1)
  /// Time to decode a megapixel of H.264; other codecs cost more by their factors.
  package var megapixelTime = SimDuration.milliseconds(3)
  /// Time to set a codec up, and to move it from one state to the next.
  package var codecSetup = SimDuration.milliseconds(5)
  package var startup: StartupSettings?

  /// A device that decodes H.264 at any resolution.
  package init() {}

  /// The entry of `codecs` that stands for all those of the catalog.
  package static let everyCodec = "*"

  package func plays(_ codec: String) -> Bool { codecs.contains(codec) || codecs.contains(Self.everyCodec) }

  /// Its `codecs`, in which `everyCodec` is replaced by those of a catalog, the lowest rate first.
  package func preferredCodecs(among names: [String], rates: [Double]) -> [String] {
    let all = rates.indices.sorted { (rates[$0], $0) < (rates[$1], $1) }.map { names[$0] }
    return codecs.flatMap { $0 == Self.everyCodec ? all : [$0] }
  }

  /// The table of an element of `viewers.devices`.
  package static var settings: SettingsTable<DeviceSettings> {
    SettingsTable<DeviceSettings>("One class of devices.")
      .text("name", \.name, "Name in the results.")
      .number("share", \.share, 0...1_000_000, "Weight of the class; the weights need not add up to 1.")
      .texts(
        "codecs", \.codecs, 1...8,
        "Codecs that it decodes, in order of preference, named as in catalog.codecs. "
          + "\"*\" stands for all, the lowest rate first."
      )
      .integer(
        "height", \.height, 1...100_000,
        "Largest video height that it requests, in pixels. It needs heights from the manifest or from catalog.heights."
      )
      .duration(
        "picture_time", \.pictureTime.nanoseconds, 0...1_000_000_000, "Fixed part of the time to decode a frame."
      )
      .duration(
        "megapixel_time", \.megapixelTime.nanoseconds, 0...1_000_000_000,
        "Time to decode a megapixel of H.264; other codecs take longer by their decode_factor."
      )
      .duration(
        "codec_setup", \.codecSetup.nanoseconds, 0...10_000_000_000,
        "Time to set up a decoder, and for each of its state transitions."
      )
      .optionalGroup("startup", \.startup, "Start-up steps of this device; each replaces that of viewers.startup.")
      .required("name", "share")
  }
}

/// One codec that titles are encoded with.
package struct CodecSettings: SettingsGroup, Equatable {
  /// Name that devices ask for.
  package var name = "h264"
  /// Its bit rate at the same quality, relative to the ladder's.
  package var rate = 1.0
  /// Share of the titles that are there in this codec, the most popular first.
  package var titles = 1.0
  /// Time to decode a megapixel relative to H.264; 0 for what is usual of a codec with that name.
  package var decodeFactor = 0.0

  /// H.264 for every title.
  package init() {}

  /// The table of an element of `catalog.codecs`.
  package static var settings: SettingsTable<CodecSettings> {
    SettingsTable<CodecSettings>("One codec that titles are encoded with.")
      .text("name", \.name, "Name used by devices: h264, h265, vp9, av1, or any other.")
      .number("rate", \.rate, 0.05...10, "Bit rate at equal quality, relative to the ladder.")
      .marked(.assumption)
      .fraction("titles", \.titles, 0...1, "Share of titles available in this codec, the most popular first.")
      .marked(.called("share of titles in {}"))
      .number(
        "decode_factor", \.decodeFactor, 0...100,
        "Time to decode a megapixel relative to H.264; 0 takes 1.5 for h265, 1.4 for vp9, 2 for av1, 1 for any other."
      )
      .marked(.assumption)
      .required("name")
  }
}

extension Scenario {
  /// Rules that devices and codecs have with each other.
  func contradictionsOfDevices(_ object: (String, String, String?) -> Void) {
    let codecs = catalog.codecs.isEmpty ? [CodecSettings()] : catalog.codecs
    if codecs[0].titles < 1 {
      object(
        "catalog.codecs[0].titles", "every title must be available in the first codec, which all devices decode",
        "put the codec that all titles have first")
    }
    for (index, codec) in codecs.enumerated() where codecs[..<index].contains(where: { $0.name == codec.name }) {
      object("catalog.codecs[\(index)].name", "the codec '\(codec.name)' appears twice", nil)
    }
    for (index, device) in viewers.devices.enumerated() {
      let key = "viewers.devices[\(index)]"
      for codec in device.codecs
      where codec != DeviceSettings.everyCodec && !codecs.contains(where: { $0.name == codec }) {
        object(
          "\(key).codecs", "no title is encoded with '\(codec)'",
          NameSuggestion.phrase(for: codec, in: codecs.map(\.name)) ?? "add it to 'catalog.codecs'")
      }
      if !device.plays(codecs[0].name) {
        object(
          "\(key).codecs", "'\(device.name)' cannot play titles that are available only in '\(codecs[0].name)'",
          "add \"\(codecs[0].name)\"")
      }
    }
    if !viewers.devices.isEmpty, viewers.devices.allSatisfy({ $0.share == 0 }) {
      object("viewers.devices", "at least one class of devices needs a share above 0", nil)
    }
  }
}
