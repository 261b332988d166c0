/// `frma`: the sample entry type before protection (ISO/IEC 14496-12 section 8.12.2).
struct OriginalFormatBox: BoxFields {
  /// For example `avc1`.
  var format: FourCC = "avc1"
  /// An empty box.
  init() {}
  /// Visits the fields.
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.code("data_format", &format)
  }
}

/// `schm`: the protection scheme (section 8.12.5).
struct SchemeTypeBox: BoxFields {
  var version: UInt8 = 0
  var flags: UInt32 = 0
  /// `cenc`, `cbcs`, `piff`, ...
  var scheme: FourCC = "cenc"
  /// Version of the scheme.
  var schemeVersion: UInt32 = 0x0001_0000
  var location = ByteField.empty
  /// An empty box.
  init() {}
  /// Visits the fields.
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags)
    try coder.code("scheme_type", &scheme)
    try coder.integer("scheme_version", &schemeVersion)
    if flags & 1 != 0 { try coder.rest("scheme_uri", &location) }
  }
}

/// `tenc`: default encryption of a track (ISO/IEC 23001-7 section 8.2).
///
/// The PIFF extended type has the fields of version 0 with a 24-bit algorithm.
struct TrackEncryptionBox: BoxFields {
  var version: UInt8 = 0
  var flags: UInt32 = 0
  var reserved: UInt8 = 0
  /// Encrypted and clear 16-byte blocks of the pattern, four bits each (version 1).
  var pattern: UInt8 = 0
  /// 1 where samples are encrypted.
  var isProtected: UInt8 = 1
  /// Bytes of the per-sample vector: 0, 8 or 16.
  var vectorSize: UInt8 = 8
  /// Key identifier, 16 bytes.
  var keyID = ByteField.owned([UInt8](repeating: 0, count: 16))
  var constantVectorSize: UInt8 = 0
  var constantVector = ByteField.empty
  /// An empty box.
  init() {}
  /// Visits the fields.
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags, latest: 1)
    try coder.integer("reserved", &reserved)
    try coder.integer("pattern", &pattern)
    try coder.integer("default_isProtected", &isProtected)
    try coder.integer("default_Per_Sample_IV_Size", &vectorSize)
    guard vectorSize == 0 || vectorSize == 8 || vectorSize == 16 else {
      throw coder.refuse(.value, "default_Per_Sample_IV_Size is \(vectorSize), but only 0, 8 and 16 exist")
    }
    try coder.bytes("default_KID", &keyID, count: 16)
    if isProtected == 1, vectorSize == 0 {
      try coder.integer("default_constant_IV_size", &constantVectorSize)
      try coder.bytes("default_constant_IV", &constantVector, count: Int(constantVectorSize))
    }
  }
}

/// `pssh`: data for one protection system (ISO/IEC 23001-7 section 8.1).
struct ProtectionSystemBox: BoxFields {
  var version: UInt8 = 0
  var flags: UInt32 = 0
  /// System identifier, 16 bytes.
  var systemID = ByteField.owned([UInt8](repeating: 0, count: 16))
  var keyCount: UInt32 = 0
  var keyIDs = ByteField.empty
  var dataSize: UInt32 = 0
  /// Opaque data of the system.
  var data = ByteField.empty
  /// An empty box.
  init() {}
  /// Visits the fields.
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags, latest: 1)
    try coder.bytes("SystemID", &systemID, count: 16)
    if version >= 1 {
      try coder.integer("KID_count", &keyCount)
      try coder.table("KID", &keyIDs, count: keyCount, stride: 16)
    }
    try coder.integer("DataSize", &dataSize)
    try coder.table("Data", &data, count: dataSize, stride: 1)
  }
}
