/// The descriptions of the boxes in the header of a movie, added to those of `BoxCatalog`.
enum MovieBoxCatalog {
  /// PIFF track encryption.
  static let piffTrackEncryption: BoxCatalog.ExtendedType = [
    0x89, 0x74, 0xDB, 0xCE, 0x7B, 0xE7, 0x4C, 0x51, 0x84, 0xF9, 0x71, 0x48, 0xF9, 0x88, 0x25, 0x54,
  ]

  /// The description of a box type, if there is one.
  static func fields(for type: FourCC) -> (any BoxFields.Type)? { BoxCatalog.fields(for: type) ?? described[type.code] }

  /// The description of a `uuid` box, if there is one.
  static func fields(forExtended type: BoxCatalog.ExtendedType) -> (any BoxFields.Type)? {
    if let fields = BoxCatalog.fields(forExtended: type) { return fields }
    return type == piffTrackEncryption ? TrackEncryptionBox.self : nil
  }

  private static let described: [UInt32: any BoxFields.Type] = {
    let list: [(FourCC, any BoxFields.Type)] = [
      ("ftyp", FileTypeBox.self), ("styp", FileTypeBox.self), ("mvhd", MovieHeaderBox.self),
      ("tkhd", TrackHeaderBox.self), ("mdhd", MediaHeaderBox.self), ("hdlr", HandlerBox.self),
      ("vmhd", VideoMediaHeaderBox.self), ("smhd", SoundMediaHeaderBox.self), ("nmhd", BareFullBox.self),
      ("sthd", BareFullBox.self), ("url ", DataLocationBox.self), ("urn ", DataLocationBox.self),
      ("elst", EditListBox.self), ("mehd", MovieExtendsHeaderBox.self), ("trex", TrackExtendsBox.self),
      ("avcC", AVCConfigurationBox.self), ("hvcC", HEVCConfigurationBox.self), ("av1C", AV1ConfigurationBox.self),
      ("vpcC", VPConfigurationBox.self), ("btrt", BitRateBox.self), ("pasp", PixelAspectRatioBox.self),
      ("colr", ColorInformationBox.self), ("frma", OriginalFormatBox.self), ("schm", SchemeTypeBox.self),
      ("tenc", TrackEncryptionBox.self), ("pssh", ProtectionSystemBox.self),
    ]
    return Dictionary(list.map { ($0.0.code, $0.1) }, uniquingKeysWith: { first, _ in first })
  }()
}

extension BoxTree {
  /// The description of a box's payload, or `nil` for opaque boxes and containers.
  func fieldType(of index: Int, in source: MediaBytes) -> (any BoxFields.Type)? {
    let record = records[index]
    if record.type == "uuid" {
      return MovieBoxCatalog.fields(
        forExtended: source.copy(record.payload.lowerBound - 16..<record.payload.lowerBound))
    }
    if record.parent >= 0, records[Int(record.parent)].type == "stsd" { return sampleEntryType(of: index, in: source) }
    return MovieBoxCatalog.fields(for: record.type)
  }

  private func sampleEntryType(of index: Int, in source: MediaBytes) -> any BoxFields.Type {
    let type = records[index].type.code
    let handler = handler(around: index, in: source)
    let room = fieldRange(of: index).count
    let isVisual = BoxCatalog.visualEntries.contains(type) || handler == "vide"
    if isVisual, room >= 78 { return VisualSampleEntry.self }
    if !isVisual, BoxCatalog.audioEntries.contains(type) || handler == "soun", room >= 28 {
      return AudioSampleEntry.self
    }
    return OtherSampleEntry.self
  }

  /// Handler of the track around a box.
  func handler(around index: Int, in source: MediaBytes) -> FourCC? {
    var index = Int(records[index].parent)
    while index >= 0, records[index].type != "mdia" { index = Int(records[index].parent) }
    guard index >= 0, let box = child("hdlr", of: index) else { return nil }
    return (try? fields(HandlerBox.self, at: box, in: source))?.handler
  }
}
