/// The commented scenarios that `simrun init` writes; they are part of the executable, and need no other file.
package enum StarterScenario {
  package static let all: [(name: String, description: String, text: String)] = [
    (name, description, text),
    ("broadcaster", "A starter to edit: a live channel and catch-up from two sites, with overflow.", broadcaster),
    ("buyer", "A starter to edit: a service that buys all its delivery from two vendors.", buyer),
  ]

  package static let name = "service"
  static let description = "A starter to edit: a subscription service with five sites, a vendor and its own prices."

  package static let text = """
    // A service to edit. All values are made up: replace them with yours, and delete what you do not have.
    // Check the file with "simrun validate service.json". "simrun schema --markdown" lists every key.
    {
      // Simulate traffic and caches for two weeks, and measure the second.
      "name": "service", "fidelity": "caches", "duration": "14d", "warmup": "7d",
      // Your last 30 days. Uncomment the next line, and run "simrun fit service.json -o matched.json".
      // "today": { "traffic": "1600TB", "viewing_hours": 780000, "peak_traffic": "15Gbps", "byte_hit_ratio": 0.8 },
      "catalog": {
        "titles": 1500, "lengths": [{ "share": 0.7, "mean": "40min" }, { "share": 0.3, "mean": "100min" }],
        // The bit rate ladder. With "none", no media files are needed.
        "manifest": "none", "rungs": ["600kbps", "1.5Mbps", "3Mbps", "6Mbps"],
        // A larger exponent gives the most popular titles more of the views. It is a guess until fit matches it.
        "popularity": { "exponent": 1.0 }, "releases": { "per_day": 2 }
      },
      "viewers": {
        // A session is one play of one title.
        "memberships": 60000, "sessions_per_day": 0.8,
        // This share watches to the end, and the others about a third. Raise it for longer sessions.
        "complete_share": 0.3,
        // The daily curve is "evening", "daytime", "flat" or 24 numbers. The week starts on Monday.
        "diurnal": "evening", "weekly": [0.9, 0.9, 0.9, 0.9, 1, 1.2, 1.2],
        // Internet connections. They decide which rungs the viewers get.
        "access": [
          { "share": 0.7, "rate": "50Mbps", "line": "fixed" },
          { "share": 0.3, "rate": "10Mbps", "line": "mobile" }
        ]
      },
      // The origin's link is billed as ports, like those of the sites. Delete the next line if you do not pay for it.
      "network": { "origin_link": "20Gbps" },
      "cdn": {
        "edge": {
          "policy": "lru", "server_throughput": "40Gbps",
          // "share" is a site's part of the viewers; "disk" and "link" are totals for the site.
          // Write "sites": 0 if vendors serve all your viewers.
          "sites": [
            { "name": "north", "share": 0.35, "servers": 1, "disk": "3TB", "link": "10Gbps" },
            { "name": "south", "share": 0.25, "servers": 1, "disk": "3TB", "link": "10Gbps" },
            { "name": "east", "share": 0.20, "servers": 1, "disk": "2TB", "link": "6Gbps" },
            { "name": "west", "share": 0.12, "servers": 1, "disk": "2TB", "link": "4Gbps" },
            { "name": "coast", "share": 0.08, "servers": 1, "disk": "2TB", "link": "3Gbps" }
          ]
        },
        // Viewers of a failed site may move to this many other sites.
        "steering": { "candidates": 2 },
        // A vendor, with prices per GB. Add "share": 0.3 to give it that part of the viewers at all times.
        // A monthly minimum is a volume: add "commitment": "50TB" to the contract.
        // Add "hit_ratio": 0.9 for the share of its traffic that it does not fetch from your origin.
        "providers": [
          { "name": "vendor", "contracts": [{ "per_gb": [{ "price": 0.008 }, { "above": "1PB", "price": 0.005 }] }] }
        ],
        // New viewers go to the vendor while their site's link is fuller than this.
        "overflow": { "above": 0.9 },
        "prices": {
          "assumed": true, // Delete this line when the prices are yours.
          "currency": "$", // Or "€", "CHF" and so on. Nothing is converted.
          "owned": {
            // Purchase prices, and the months over which they are written off.
            "edge_server": 10000, "disk_per_tb": 150, "lifetime_months": 60,
            // Monthly: running one server, one Gbit/s of link capacity, and the staff of all sites.
            "server_month": 300, "port_per_gbps": 15, "sites_month": 1000,
            // Monthly, per Mbit/s of the 95th percentile: traffic to viewers, and from the origin.
            // For a price by volume, write { "per_gb": [{ "price": 0.02 }] }.
            "peering": { "per_mbps": 0.10 }, "transit": { "per_mbps": 0.30 }
          }
        }
      }
    }

    """
}
