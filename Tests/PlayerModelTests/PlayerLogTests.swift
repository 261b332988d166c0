// Logs of real players from tables: what is read, and what is refused with a place.

import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("Logs of players")
struct PlayerLogTests {
  private static let title = PlayTitle(
    source: "title", segmentMs: 4000, bitratesKbps: [150, 300, 600],
    sizesBits: (0..<30).map { [600_000.0, 1_200_000, 2_400_000][$0 % 3] })

  private func log(_ text: String) throws -> PlayerLog {
    try PlayerLog(csv: Array(text.utf8), source: "log", title: Self.title)
  }

  @Test("a CDN's table with the player's keys tells the same as the player's own")
  func cmcd() throws {
    let own = try log(
      """
      number,rung,bytes,request_s,first_byte_s,end_s,buffer_at_request_s,outcome
      1,1,150000,0.5,0.6,1.4,0,played
      2,0,75000,1.5,1.6,2.5,3.9,replaced
      2,2,300000,2.6,2.7,3.1,2.8,played
      """)
    let cdn = try log(
      """
      url,cmcd,bytes,request_s,first_byte_s,end_s
      /a/init-1.mp4,"br=300,ot=i",800,0.4,0.4,0.4
      /a/seg-1-001.m4s?x=77,"bl=0,br=300,ot=v,su",150000,0.5,0.6,1.4
      /a/audio-001.m4s,"br=128,ot=a",64000,1.45,1.46,1.47
      /a/seg-0-002.m4s,CMCD=bl%3D3900%2Cbr%3D150%2Cot%3Dv,75000,1.5,1.6,2.5
      /a/seg-2-002.m4s,"bl=2800,br=600,ot=v",300000,2.6,2.7,3.1
      """)
    #expect(own.requests == cdn.requests)
    let version2 = try log(
      """
      url,cmcd,bytes,request_s,first_byte_s,end_s
      /a/seg-1-001.m4s,"bl=(0),br=(300),ot=v,su,v=2",150000,0.5,0.6,1.4
      /a/seg-0-002.m4s,CMCD=bl%3D%283900%29%2Cbr%3D%28150%3Bv%29%2Cot%3Dv%2Cv%3D2,75000,1.5,1.6,2.5
      /a/seg-2-002.m4s,"bl=(9000;a 2800;v),br=(128;a 600;v);p=2,ot=av,v=2",300000,2.6,2.7,3.1
      """)
    #expect(own.requests == version2.requests)
    #expect(own.summary.qualities == [1, 2])
    #expect(own.summary.switches == 1)
    #expect(own.summary.receivedBytes == 525_000)
    #expect(own.playback(segmentSeconds: 4).startupSeconds.map { abs($0 - 1.4) < 1e-9 } == true)
  }

  @Test("a buffer that was played slower than the clock went tells of a stall")
  func stalls() throws {
    let log = try log(
      """
      number,rung,bytes,request_s,first_byte_s,end_s,buffer_at_request_s,outcome
      1,0,75000,0,0.1,1,0,played
      2,0,75000,1,1.1,7,4,played
      3,0,75000,7,7.1,8,4,played
      """)
    let playback = log.playback(segmentSeconds: 4)
    #expect(playback.startupSeconds == 1)
    #expect(playback.stalls == 1)
  }

  @Test("how often a player of a low-latency stream stalled is not told by its requests")
  func stallsBetweenChunks() throws {
    var log = try log(
      """
      number,rung,bytes,request_s,first_byte_s,end_s,buffer_at_request_s,outcome
      1,0,75000,0,0.1,4,0,played
      2,0,75000,4,4.1,12,0.1,played
      3,0,75000,12,12.1,14,0.1,played
      """)
    #expect(log.playback(segmentSeconds: 4).stalls == 1)
    func stream(isLowLatency: Bool) -> PlayerLog.Stream {
      PlayerLog.Stream(segmentSeconds: 4, partSeconds: 4, isLowLatency: isLowLatency, onAirSeconds: 60)
    }
    log.stream = stream(isLowLatency: false)
    #expect(log.playback(segmentSeconds: 4).stalls == 1)
    log.stream = stream(isLowLatency: true)
    #expect(log.playback(segmentSeconds: 4).stalls == nil)
  }

  @Test(
    "what is no log is refused with its line",
    arguments: [
      ("", 1), ("a,b\n1,2\n", 1), ("number,rung,bytes,request_s,end_s,buffer_at_request_s\n", 1),
      ("number,rung,bytes,request_s,end_s,buffer_at_request_s\n1,0,5,1,2,0\n2,3,5,2,3,1\n", 3),
      ("number,rung,bytes,request_s,end_s,buffer_at_request_s\n1,0,5,1,2,0\n2,0,5,0.5,3,1\n", 3),
      ("number,rung,bytes,request_s,end_s,buffer_at_request_s,outcome\n1,0,5,1,2,0,lost\n", 2),
      ("run,number,rung,bytes,request_s,end_s,buffer_at_request_s\n1,1,0,5,1,2,0\n2,1,0,5,2,3,1\n", 3),
      ("url,cmcd,bytes,request_s,end_s\n/seg,br=300,5,1,2\n", 2),
    ])
  func refusals(text: String, line: Int) {
    let error = #expect(throws: InputError.self) { try log(text) }
    #expect(error?.diagnostics.first?.place.line == line, "\(error?.description ?? "")")
  }
}
