package import IngestModel
import SimEngine
package import TextFormats

extension SourceSettings: SettingsGroup {
  /// The table of `ingest.source`.
  package static var settings: SettingsTable<SourceSettings> {
    SettingsTable<SourceSettings>("Length, size and complexity of what is uploaded.")
      .list("lengths", \.lengths, 1...16, "Mixture of title lengths.")
      .bitRate("rate", \.bitsPerSecond, 100_000...10_000_000_000, "Mean bit rate of a source.")
      .number("rate_cv", \.rateCV, 0...3, "Spread of that rate between titles (lognormal).")
      .number(
        "complexity_cv", \.complexityCV, 0...3,
        "Spread of encoding cost between titles (lognormal, mean 1).")
  }
}

extension SourceLengthSettings: SettingsGroup {
  /// The table of an element of `ingest.source.lengths`.
  package static var settings: SettingsTable<SourceLengthSettings> {
    SettingsTable<SourceLengthSettings>("One component of the mixture of lengths (lognormal).")
      .number("share", \.share, 0...1_000_000, "Weight of the component; the weights need not add up to 1.")
      .duration("mean", \.mean.nanoseconds, 60_000_000_000...86_400_000_000_000, "Mean length.")
      .number("cv", \.cv, 0...3, "Coefficient of variation.")
      .required("mean")
  }
}

extension FrontEndSettings: SettingsGroup {
  /// The table of `ingest.front_end`.
  package static var settings: SettingsTable<FrontEndSettings> {
    SettingsTable<FrontEndSettings>("The upload servers.")
      .integer("slots", \.slots, 1...1_000_000, "Connections that may be open at once.")
      .integer("queue", \.queueLimit, 0...1_000_000, "Uploaders that may wait for one; others are refused at once.")
      .duration(
        "patience", \.patience.nanoseconds, 0...86_400_000_000_000, "How long an uploader waits for a connection."
      )
      .duration(
        "response_timeout", \.responseTimeout.nanoseconds, 1_000_000_000...2_592_000_000_000_000,
        "Timeout for the response to a synchronous upload, from its last part."
      )
      .integer("retries", \.retries, 0...100, "Retries after a refusal or a timeout.")
      .duration(
        "retry_delay", \.retryDelay.nanoseconds, 1_000_000_000...3_600_000_000_000,
        "Delay before the first retry; it doubles up to an hour, and half of it is random.")
  }
}

extension TransferSettings: SettingsGroup {
  /// The table of `ingest.transfer`.
  package static var settings: SettingsTable<TransferSettings> {
    SettingsTable<TransferSettings>("Uploaders' links and multipart uploads.")
      .bitRate("rate", \.bitsPerSecond, 10_000...1_000_000_000_000, "Mean rate of an uploader's link.")
      .number("rate_cv", \.rateCV, 0...3, "Spread of that rate between titles (lognormal).")
      .bitRate(
        "slot_rate", \.slotBitsPerSecond, 10_000...1_000_000_000_000, "Maximum rate of one connection."
      )
      .bytes("part", \.partBytes, 100_000...5_000_000_000, "Size of a part.")
      .fraction("part_failure", \.partFailure, 0...0.9, "Probability that a part has to be sent again.")
      .marked(.assumption)
      .integer("part_retries", \.partRetries, 0...1_000, "Retries of one part before the upload fails.")
  }
}

extension InspectionSettings: SettingsGroup {
  /// The table of `ingest.inspection`.
  package static var settings: SettingsTable<InspectionSettings> {
    SettingsTable<InspectionSettings>("Inspection of a source before encoding.")
      .integer("servers", \.servers, 1...1_000_000, "Titles that are inspected and cut at once.")
      .number("time_per_media", \.timePerMedia, 0...10, "Inspection time relative to the title's length.")
      .number("cut_time_per_media", \.cutTimePerMedia, 0...10, "Chunking time relative to the title's length.")
      .fraction("rejected", \.rejected, 0...1, "Share of the sources that are found unusable.")
      .marked(.assumption)
  }
}
