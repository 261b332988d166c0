@testable import NetModel
import ReferenceData
import SimEngine
import Testing

@Suite("The queue in front of a full link") struct StandingQueueTests {
  private func link() -> EdgeLink {
    EdgeLink(
      capacity: BitRate(mbps: 20), classCaps: [BitRate(mbps: 10), .unlimited],
      queue: StandingQueue(length: .milliseconds(100)))
  }

  private func wait(_ link: inout EdgeLink, atMs time: Int64) -> Double {
    link.wait(isNew: true, roundTrip: .milliseconds(20), at: .zero + .milliseconds(time)).milliseconds
  }

  @Test(
    "nobody waits while the link is not full; then the queue grows by what the link does not carry, up to the buffer")
  func onlyWhenFull() {
    var link = link()
    #expect(wait(&link, atMs: 0) == 0)
    for owner in 0..<2 { _ = link.startFlow(bytes: 10_000_000, capClass: 0, owner: UInt32(owner), at: .zero) }
    #expect(wait(&link, atMs: 1_000) == 0, "two accesses of 10 Mbit/s fit")
    let third = link.startFlow(bytes: 10_000_000, capClass: 0, owner: 2, at: .seconds(1))
    // 10 of 30 Mbit/s stay behind, which the link would take half of the time to carry.
    #expect(abs(wait(&link, atMs: 1_100) - 50) < 1e-6)
    // 0.925 of the 120 ms that path and buffer hold, less the path.
    #expect(abs(wait(&link, atMs: 2_000) - 91) < 1e-6)
    link.cancel(third, at: .seconds(2))
    #expect(abs(wait(&link, atMs: 2_000) - 91) < 1e-6, "as much comes as goes")
  }

  @Test("another link that is given queue and flows goes on as the first one does")
  func handedOver() {
    var first = link()
    var second = link()
    let border = SimTime.zero + .milliseconds(60)
    for owner in 0..<3 { _ = first.startFlow(bytes: 10_000_000, capClass: 0, owner: UInt32(owner), at: .zero) }
    let queued = first.queuedBytes(at: border)
    #expect(abs(queued - 75_000) < 1e-3, "60 ms of 10 Mbit/s")
    second.setQueuedBytes(queued, at: border)
    for owner in 0..<3 { _ = second.startFlow(bytes: 9_950_000, capClass: 0, owner: UInt32(owner), at: border) }
    #expect(abs(wait(&second, atMs: 100) - wait(&first, atMs: 100)) < 1e-6)
  }

  @Test("a queue is no longer than what is left to send")
  func littleLeft() {
    var link = link()
    // 60 ms of the link.
    for owner in 0..<3 { _ = link.startFlow(bytes: 50_000, capClass: 1, owner: UInt32(owner), at: .zero) }
    #expect(abs(wait(&link, atMs: 10) - 30) < 1e-3, "10 of 60 ms have passed, and 20 ms are on the way")
  }

  /// A request of a packet-level run that came while three others were downloading.
  private struct Meeting {
    var measured: Double
    var modelled: Double
  }

  @Test(
    "requests that meet three busy downloads wait as long as in ns-3, on average", arguments: [("0", 0.1), ("2", 0.05)])
  func packets(gap: String, tolerance: Double) throws {
    let rows = try Reference.table("net/ns3_tcp_sequence.csv").filter {
      $0["cc"] == "TcpCubic" && $0["queue"] == "bdp" && $0["n_flows"] == "4" && $0["gap_s"] == gap
    }
    func number(_ row: [String: String], _ column: String) -> Double { Double(row[column] ?? "") ?? .nan }
    var runs: [String: [[String: String]]] = [:]
    for row in rows {
      runs[["rate_mbps", "rtt_ms", "object_bytes", "run"].map { row[$0] ?? "" }.joined(separator: " "), default: []]
        .append(row)
    }
    var meetings: [Meeting] = []
    for (_, run) in runs.sorted(by: { $0.key < $1.key }) {
      let rate = number(run[0], "rate_mbps") * 125_000
      let roundTrip = number(run[0], "rtt_ms") / 1000
      let buffer = max(20, (rate * roundTrip / 1500).rounded(.down)) * 1502 / rate
      let queue = StandingQueue(length: .seconds(buffer))
      for row in run where row["object_index"] != "0" {
        let asked = number(row, "t_request_s") + roundTrip / 2
        // What the others have left, as if each had come evenly.
        let left = run.compactMap { other -> Double? in
          let (first, last) = (
            number(other, "t_request_s") + roundTrip / 2, number(other, "t_last_byte_s") - roundTrip / 2
          )
          guard other["flow"] != row["flow"], first <= asked, asked < last else { return nil }
          return number(other, "object_bytes") * 1502 / 1448 * (last - asked) / (last - first)
        }
        guard left.count == 3 else { continue }
        let wait = queue.wait(
          backlog: .seconds(left.reduce(0, +) / rate), others: 3, isNew: gap != "0", roundTrip: .seconds(roundTrip))
        let measured = number(row, "t_first_byte_s") - number(row, "t_request_s") - roundTrip
        meetings.append(Meeting(measured: measured / buffer, modelled: wait.seconds / buffer))
      }
    }
    #expect(meetings.count >= 75)
    let measured = meetings.reduce(0) { $0 + $1.measured } / Double(meetings.count)
    let modelled = meetings.reduce(0) { $0 + $1.modelled } / Double(meetings.count)
    #expect(abs(measured - modelled) < tolerance, "\(measured) of a buffer, not \(modelled)")
  }
}
