import CDNModel
import PlayerModel
import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

private func newViewer(_ number: UInt64) throws -> Viewer {
  let scenario = try TestPlatform.scenario()
  let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
  let plan = SessionPlan(
    title: 0, accessClass: 1, device: 0, player: 0, roundTrip: .milliseconds(20), firstSegment: 0, watch: .seconds(60),
    startupPatience: .seconds(10), stallPatience: StallPatience(.seconds(10)), samples: [],
    visit: ViewerStreams(key: StreamKey(seed: 1, replication: 0, entity: "test", purpose: "viewer")))
  return Viewer(
    plan, named: RequestRecord.Session(home: 0, process: 0, replication: 0, number: number), at: .zero,
    profile: PlayerProfile(scenario: scenario, catalog: catalog))
}

private func follower(_ viewer: ViewerHandle) throws -> LiveFollower {
  let scenario = try TestPlatform.scenario()
  let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
  let profile = PlayerProfile(scenario: scenario, catalog: catalog)
  let view = profile.title(of: viewer.choice)
  let stream = LiveStream(
    begins: .zero, segmentDuration: .seconds(4), chunkDuration: .seconds(4), delay: .zero, window: .seconds(60),
    segmentCount: 20)
  return LiveFollower(
    joining: &viewer.player, at: .seconds(40), settings: profile.players[0].following(stream),
    title: LiveTitle(stream, ladder: view.ladder, sizes: view.sizes))
}

@Suite("Handles of viewers")
struct ViewerHandleTests {
  @Test("a change through a handle survives the growth of the table")
  func changesSurviveGrowth() throws {
    var table = ViewerTable()
    let first = table.insert(try newViewer(1))
    first.seeks = 3
    let other = try newViewer(2)
    for _ in 0..<200 { _ = table.insert(other) }
    let found = try #require(table[first.ref])
    #expect(found.seeks == 3 && found.name.number == 1)
    #expect(table.present.count == 201)
  }

  @Test("a reference does not find the next viewer in its slot")
  func reusedSlot() throws {
    var table = ViewerTable()
    let first = table.insert(try newViewer(1))
    table.remove(first)
    let second = table.insert(try newViewer(2))
    #expect(second.slot == first.slot)
    #expect(table[first.ref] == nil)
    #expect(table[second.ref]?.name.number == 2)
  }

  #if UNOPTIMISED
    @Test("a handle traps after an insertion")
    func staleAfterInsertion() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        var table = ViewerTable()
        let first = table.insert(try newViewer(1))
        _ = table.insert(try newViewer(2))
        first.seeks += 1
      }
      let message = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
      #expect(message.contains("stale handle"))
    }

    @Test("a handle traps after its viewer has left")
    func staleAfterRemoval() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        var table = ViewerTable()
        let first = table.insert(try newViewer(1))
        table.remove(first)
        print(first.seeks)
      }
      let message = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
      #expect(message.contains("stale handle"))
    }

    @Test("a live handle traps with the handle of its viewer")
    func staleLiveHandle() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        var table = ViewerTable()
        var liveViewers = LiveViewers()
        let viewer = table.insert(try newViewer(1))
        liveViewers.store(LiveViewer(try follower(viewer), clockError: .zero), for: viewer)
        let liveViewer = liveViewers[viewer]
        table.remove(viewer)
        print(liveViewer.chunks)
      }
      let message = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
      #expect(message.contains("stale handle"))
    }
  #endif
}
