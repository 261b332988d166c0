import Reporting
import ScenarioFiles
import TextFormats

/// What `simrun init` lists: the starters, and then the installed examples by topic.
struct ExampleList {
  private let examples: ExampleScenarios
  private var entries: [(topic: String, name: String, summary: String)] = []

  /// The summaries are short enough for a terminal of 80 columns.
  private static var topics: KeyValuePairs<String, KeyValuePairs<String, String>> {
    [
      "Starters": [
        "service": "A subscription service with five sites",
        "broadcaster": "A live channel and catch-up TV",
        "buyer": "A service that only uses CDN vendors",
      ],
      "Platform": [
        "smoke": "Two small sites; runs in seconds",
        "small-service": "A start-up with one edge site",
        "peak": "A million viewers and a bad rollout",
      ],
      "Caching": [
        "national": "Five sites in one country, for three weeks",
        "library": "A large catalog on 20 sites, for four weeks",
        "ugc": "Short clips that users upload",
      ],
      "Vendors": [
        "vendors": "Three CDN vendors with reserved capacity",
        "hot-titles": "A vendor serves only the popular titles",
      ],
      "Outages": [
        "brownout": "A live final at two vendors, for trying remedies",
        "cdn-outage": "Each tier of the CDN fails in turn",
        "cold-region": "A region returns with empty caches",
        "europe": "The largest of 40 sites fails at the peak",
        "match": "A site fails during a live cup final",
        "search-meltdown": "A slow search shard causes a retry storm",
      ],
      "Ingest": [
        "ingest-backlog": "Uploads pile up while encoders fail",
        "premiere": "A title arrives just before its premiere",
      ],
      "Redis": [
        "cluster-reshard": "Six masters become eight under load",
        "cluster-rolling-restart": "Every node restarts in turn",
        "cluster-node-timeout": "Failover with node timeouts of 1 to 30 s",
        "cluster-partition": "A partition loses acknowledged writes",
        "cluster-two-masters": "Two masters fail at once",
        "cluster-100": "Gossip and failover with 100 nodes",
        "cluster-300": "Gossip and failover with 300 nodes",
        "cluster-1000": "Gossip and failover with 1,000 nodes",
      ],
      "Data": [
        "views": "Made-up player analytics for 'simrun fit'",
        "log": "A made-up nginx access log for 'simrun fit'",
        "quant": "ONNX models and digits for 'simrun quant'",
      ],
    ]
  }

  init(_ examples: ExampleScenarios) throws {
    self.examples = examples
    let installed = examples.names
    for (topic, members) in Self.topics {
      for (name, summary) in members where installed.contains(name) { entries.append((topic, name, summary)) }
    }
    let listed = entries.map(\.name)
    for name in installed where !listed.contains(name) {
      entries.append(("Other", name, try examples.description(of: name)))
    }
  }

  /// The list for scripts, with the full descriptions.
  func table() throws -> Table {
    var table = Table(["name", "description", "topic"], text: ["name", "description", "topic"])
    for entry in entries {
      table.append([.text(entry.name), .text(try examples.description(of: entry.name)), .text(entry.topic)])
    }
    return table
  }

  var screen: Screen {
    let topicWidth = entries.map(\.topic.count).max() ?? 0
    let previousTopics = [""] + entries.map(\.topic)
    let facts = zip(entries, previousTopics).map { entry, previousTopic in
      let heading = entry.topic == previousTopic ? "" : entry.topic
      let padding = String(repeating: " ", count: topicWidth + 2 - heading.count)
      return Fact(heading + padding + entry.name, entry.summary)
    }
    var screen = Screen()
    screen.facts(facts)
    screen.gap()
    screen.paragraph("'simrun init NAME' copies one here. Edit a starter to describe your own service.")
    return screen
  }
}
