import Testing

@testable import TextCoding
@testable import TextFormats

/// Alarms of a small kind, for the tests below: they share a time and differ in the rest.
private enum Alarm: SettingsVariant, Equatable {
  case bell(Bell)
  case call(Call)

  struct Time: SettingsGroup, Equatable {
    var atNanoseconds: Int64 = 0
    var repeats = 1
    static let settings = SettingsTable<Time>("When it goes off.")
      .clock("at", \.atNanoseconds, "Time of day.").integer("repeats", \.repeats, 1...9, "How often.").required("at")
      .check { time, places in
        time.repeats > 1 && time.atNanoseconds == 0 ? [places.finding("repeats", "only once at midnight")] : []
      }
  }
  struct Bell: SettingsGroup, Equatable {
    var time = Time()
    var isLoud = true
    static let settings = SettingsTable<Bell>("A bell.").including(\.time).flag("loud", \.isLoud, "Whether it is loud.")
  }
  struct Call: SettingsGroup, Equatable {
    var time: Time = {
      var time = Time()
      time.repeats = 3
      return time
    }()
    var number = ""
    static let settings = SettingsTable<Call>("A call.").including(\.time).text("number", \.number, "Whom.")
      .required("number")
  }

  static let variants = SettingsVariants<Alarm>("What wakes people.")
    .form("bell", Alarm.bell, { if case .bell(let form) = $0 { form } else { nil } }, "A bell.")
    .form("call", Alarm.call, { if case .call(let form) = $0 { form } else { nil } }, "A call.")
}

private struct Hotel: SettingsGroup, Equatable {
  var alarms: [Alarm] = []
  static let settings = SettingsTable<Hotel>("A hotel.")
    .value("alarms", \.alarms, .list(.tagged(by: "how"), 0...9, initial: .bell(Alarm.Bell())), "Its alarms.")
}

@Suite("Settings made of parts") struct SettingsPartsTests {
  private func decode(_ text: String) throws(InputError) -> Hotel {
    try SettingsDecoder.decode(Hotel.self, from: JSONText(parsing: text, source: "h.json"))
  }

  private func finding(_ alarm: String) -> String {
    do throws(InputError) {
      return "\(try decode("{\"alarms\": [\(alarm)]}"))"
    } catch { return error.description }
  }

  @Test("one key names the kind, the others are its own, and groups share keys with defaults of their own")
  func kinds() throws {
    let hotel = try decode(
      #"{"alarms": [{"at": "7:00", "how": "call", "number": "12"}, {"how": "bell", "at": "8:00", "loud": false}]}"#)
    var call = Alarm.Call()
    call.time.atNanoseconds = 25_200_000_000_000
    call.number = "12"
    var bell = Alarm.Bell()
    bell.time.atNanoseconds = 28_800_000_000_000
    bell.isLoud = false
    #expect(hotel.alarms == [.call(call), .bell(bell)])
    #expect(call.time.repeats == 3)
    #expect(try decode(Hotel.settings.resolved(hotel).text()) == hotel)
  }

  @Test(
    "what a kind does not have is refused with its place and with what was meant",
    arguments: [
      (#"{"at": "7:00"}"#, "h.json:1:13 (alarms[0]): the key 'how' is missing (one of bell, call)"),
      (
        #"{"how": "bel", "at": "7:00"}"#,
        "h.json:1:21 (alarms[0].how): the string 'bel' is not a known kind (did you mean 'bell'?)"
      ),
      (
        #"{"how": 7, "at": "7:00"}"#,
        "h.json:1:21 (alarms[0].how): the number 7 is not a known kind (one of bell, call)"
      ),
      (
        #"{"how": "bell", "at": "7:00", "number": "12"}"#,
        "h.json:1:43 (alarms[0].number): 'bell' has no 'number' (allowed for 'call')"
      ),
      (
        #"{"how": "bell", "at": "7:00", "luod": true}"#,
        "h.json:1:43 (alarms[0].luod): unknown key 'luod' (did you mean 'loud'?)"
      ), (#"{"how": "bell"}"#, "h.json:1:13 (alarms[0]): the key 'at' is missing (Time of day.)"),
      (
        #"{"how": "bell", "at": "0:00", "repeats": 2}"#,
        "h.json:1:54 (alarms[0].repeats): only once at midnight"
      ), ("7", "h.json:1:13 (alarms[0]): expected an object, found the number 7 ({ ... }: What wakes people.)"),
    ])
  func refused(alarm: String, message: String) {
    #expect(finding(alarm) == message)
  }

  @Test("the schema and the documentation show each kind with its own keys")
  func schema() throws {
    let schema = Hotel.settings.schema(title: "Hotel")
    guard case .array(let kinds)? = schema["$defs"]?["Alarm"]?["oneOf"] else {
      Issue.record("no kinds in \(schema.text())")
      return
    }
    #expect(kinds.map { $0["properties"]?["how"]?["const"] } == ["bell", "call"])
    #expect(kinds.map { $0["required"] } == [["how", "at"], ["how", "at", "number"]])
    #expect(kinds.map { $0["properties"]?["repeats"]?["default"] } == [1, 3])
    #expect(kinds.map { $0["properties"]?["loud"] != nil } == [true, false])
    let markdown = Hotel.settings.markdown(title: "Keys")
    #expect(markdown.contains("### `alarms[]` with `\"how\": \"call\"`"))
  }
}
