// Boxes of protected media: ISO/IEC 14496-12 section 8.12, ISO/IEC 23001-7 (common encryption), and the PIFF forms.

/// `senc`: vectors and subsample ranges of a fragment's samples (ISO/IEC 23001-7 section 7.2).
///
/// How long a vector is stands in `tenc`, so the entries are checked where the track is known.
struct SampleEncryptionBox: BoxFields {
  var version: UInt8 = 0
  /// Bit 1: subsample ranges follow each vector.
  ///
  /// Bit 0 (PIFF): the algorithm is overridden here.
  var flags: UInt32 = 0
  var algorithm: UInt32 = 0
  var vectorSize: UInt8 = 0
  var keyID = ByteField.empty
  /// Samples.
  var count: UInt32 = 0
  var entries = ByteField.empty
  /// An empty box.
  init() {}
  /// Visits the fields.
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags)
    if flags & 1 != 0 {
      try coder.integer("AlgorithmID", &algorithm, width: 3)
      try coder.integer("IV_size", &vectorSize)
      try coder.bytes("KID", &keyID, count: 16)
    }
    try coder.integer("sample_count", &count)
    let room = coder.remaining
    if coder.isDecoding, flags & 2 != 0, Int(count) > room / 2 {
      throw coder.refuse(.count, "senc lists \(count) samples in \(room) bytes")
    }
    try coder.rest("samples", &entries)
  }
}

/// `saiz`: sizes of per-sample auxiliary information (ISO/IEC 14496-12 section 8.7.8).
struct AuxiliarySizesBox: BoxFields {
  var version: UInt8 = 0
  var flags: UInt32 = 0
  var type: FourCC = "cenc"
  var parameter: UInt32 = 0
  var defaultSize: UInt8 = 0
  /// Samples.
  var count: UInt32 = 0
  var entries = ByteField.empty
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags)
    if flags & 1 != 0 {
      try coder.code("aux_info_type", &type)
      try coder.integer("aux_info_type_parameter", &parameter)
    }
    try coder.integer("default_sample_info_size", &defaultSize)
    try coder.integer("sample_count", &count)
    if defaultSize == 0 { try coder.table("sample_info_size", &entries, count: count, stride: 1) }
  }
}

/// `saio`: where per-sample auxiliary information lies (section 8.7.9).
struct AuxiliaryOffsetsBox: BoxFields {
  var version: UInt8 = 0
  var flags: UInt32 = 0
  var type: FourCC = "cenc"
  var parameter: UInt32 = 0
  var count: UInt32 = 0
  var entries = ByteField.empty
  mutating func visit<C: FieldCoder>(_ coder: inout C) throws(MediaError) {
    try coder.versionAndFlags(&version, &flags, latest: 1)
    if flags & 1 != 0 {
      try coder.code("aux_info_type", &type)
      try coder.integer("aux_info_type_parameter", &parameter)
    }
    try coder.integer("entry_count", &count)
    try coder.table("offset", &entries, count: count, stride: version == 1 ? 8 : 4)
  }
}
