package import SimEngine
import TextFormats

/// Length, size and complexity of what is uploaded.
package struct SourceSettings: Sendable, Equatable {
  /// Mixture of title lengths.
  package var lengths: [SourceLengthSettings] = [SourceLengthSettings()]
  /// Mean bit rate of a source.
  package var bitsPerSecond: Int64 = 90_000_000
  /// Coefficient of variation of that rate between titles (lognormal).
  package var rateCV = 0.5
  /// Coefficient of variation of the work that a second of media takes between titles (lognormal, mean 1).
  package var complexityCV = 0.3

  /// Titles of 75 minutes at 90 Mbit/s.
  package init() {}
}

/// One component of the mixture of lengths: lognormal with a mean and a coefficient of variation.
package struct SourceLengthSettings: Sendable, Equatable {
  /// Weight of the component.
  package var share = 1.0
  /// Mean length.
  package var mean = SimDuration.milliseconds(4_500_000)
  /// Coefficient of variation.
  package var cv = 0.3

  /// 75 minutes on average.
  package init() {}
}

/// The servers that uploads arrive at.
package struct FrontEndSettings: Sendable, Equatable {
  /// Connections that may be open at once.
  package var slots = 48
  /// Uploaders that may wait for one; others are refused at once.
  package var queueLimit = 60
  /// How long an uploader waits for a connection.
  package var patience = SimDuration.milliseconds(600_000)
  /// How long an uploader waits for the answer to a synchronous upload, from its last part on.
  package var responseTimeout = SimDuration.milliseconds(10_800_000)
  /// How often an uploader comes back after a refusal or a timeout.
  package var retries = 3
  /// Time until it comes back for the first time; it doubles each time, up to an hour, half of it at random.
  package var retryDelay = SimDuration.milliseconds(300_000)

  /// 48 connections.
  package init() {}

  /// When a refused uploader comes back.
  var retryPolicy: RetryPolicy {
    RetryPolicy(
      retries: retries, firstDelay: retryDelay, longestDelay: max(retryDelay, .milliseconds(3_600_000)), jitter: 0.5)
  }
}

/// Uploaders' links, and the parts that an upload is sent in.
package struct TransferSettings: Sendable, Equatable {
  /// Mean rate of an uploader's link.
  package var bitsPerSecond: Int64 = 500_000_000
  /// Coefficient of variation of that rate between titles (lognormal).
  package var rateCV = 0.6
  /// The most that one connection of the front end takes.
  package var slotBitsPerSecond: Int64 = 1_000_000_000
  /// Size of a part.
  package var partBytes: Int64 = 64_000_000
  /// Probability that a part has to be sent again.
  package var partFailure = 0.002
  /// How often one part is sent again before the upload is given up.
  package var partRetries = 5

  /// Parts of 64 MB over 500 Mbit/s.
  package init() {}
}

/// The look at a source before work is spent on it.
package struct InspectionSettings: Sendable, Equatable {
  /// Titles that are inspected and cut at once.
  package var servers = 24
  /// Time of an inspection over the length of the title.
  package var timePerMedia = 0.17
  /// Time of cutting over the length of the title.
  package var cutTimePerMedia = 0.01
  /// Share of the sources that are found unusable.
  package var rejected = 0.01

  /// 5 minutes for a title of half an hour.
  package init() {}
}
