// The starters that come with questions for `simrun what-if`.
extension StarterScenario {
  static let broadcaster = """
    // A broadcaster to edit. All values are made up: replace them with yours.
    //
    // A big night?      simrun what-if broadcaster.json --event 15000:at=20:00,for=3h,on=saturday
    // A site fails?     simrun what-if broadcaster.json --outage south:at=20:30,for=30min
    // Twice the disk?   simrun what-if broadcaster.json --change cdn.edge.disk_factor=2
    // More viewers?     simrun what-if broadcaster.json --growth 40%
    // Only the vendor?  simrun what-if broadcaster.json --split own=0
    {
      // Simulate Thursday to Sunday, and measure the weekend.
      "name": "broadcaster", "fidelity": "caches", "weekday": "thursday", "duration": "4d", "warmup": "2d",
      // Your last 30 days. "simrun fit broadcaster.json -o matched.json" adjusts the scenario to them.
      "today": { "traffic": "2.7PB", "viewing_hours": 1220000, "peak_traffic": "26.5Gbps", "byte_hit_ratio": 0.9 },
      "catalog": {
        "titles": 4000, "lengths": [{ "share": 1, "mean": "40min" }],
        "manifest": "none", "rungs": ["500kbps", "1Mbps", "2Mbps", "3.5Mbps", "5Mbps"],
        "popularity": { "exponent": 1.0 }, "releases": { "per_day": 20 }
      },
      // A channel, with its concurrent viewers over the day.
      "live": [{ "name": "one", "segment": "4s", "latency": "20s", "audience": { "curve": [
        { "at": "04:00", "viewers": 50 }, { "at": "17:00", "viewers": 600 }, { "at": "20:30", "viewers": 2200 },
        { "at": "23:30", "viewers": 400 }
      ] } }],
      // Viewers on demand. A session is one play of one title, and the week starts on Monday.
      "viewers": {
        "memberships": 125000, "sessions_per_day": 0.6, "complete_share": 0.45,
        "diurnal": "evening", "weekly": [0.95, 0.95, 0.95, 0.95, 1, 1.1, 1.1],
        "access": [{ "share": 0.7, "rate": "50Mbps", "line": "fixed" }, { "share": 0.3, "rate": "10Mbps", "line": "mobile" }]
      },
      "network": { "origin_link": "20Gbps" },
      "cdn": {
        // "share" is a site's part of the viewers; "disk" and "link" are totals for the site.
        "edge": { "policy": "lru", "server_throughput": "25Gbps", "sites": [
          { "name": "north", "share": 0.5, "servers": 1, "disk": "4TB", "link": "20Gbps" },
          { "name": "south", "share": 0.5, "servers": 1, "disk": "4TB", "link": "20Gbps" }
        ] },
        // Viewers of a failed site move to the other, and to the vendor while a link is over 90 % full.
        "steering": { "candidates": 1 }, "overflow": { "above": 0.9 },
        "providers": [{ "name": "oak", "hit_ratio": 0.95, "contracts": [{ "per_gb": [{ "price": 0.01 }] }] }],
        "prices": {
          "assumed": true, // Delete this line when the prices are yours.
          "currency": "€",
          "owned": {
            // Purchase prices with their write-off, and then monthly prices.
            "edge_server": 9000, "disk_per_tb": 150, "lifetime_months": 60,
            "server_month": 300, "port_per_gbps": 15, "sites_month": 2000,
            // Per Mbit/s of the 95th percentile: traffic to viewers, and from the origin.
            "peering": { "per_mbps": 0.20 }, "transit": { "per_mbps": 0.30 }
          }
        }
      }
    }

    """

  static let buyer = """
    // A buyer of CDN services to edit. All values are made up: replace them with yours.
    //
    // More viewers?      simrun what-if buyer.json --growth 50%
    // A cheaper ladder?  simrun what-if buyer.json --bitrates 75%
    // A new codec?       simrun what-if buyer.json --codec av1:devices=40%,rate=0.65
    // Own caches?        simrun what-if buyer.json --change cdn.edge.sites=2 --split own=40%
    // Another split?     simrun what-if buyer.json --split elm=50%
    {
      // Simulate four days, and measure the last two.
      "name": "buyer", "fidelity": "caches", "duration": "4d", "warmup": "2d",
      // Your last 30 days. "simrun fit buyer.json -o matched.json" adjusts the scenario to them.
      "today": { "traffic": "1.67PB", "viewing_hours": 550000, "peak_viewers": 2100, "bill": 27000 },
      "catalog": {
        "titles": 2000, "lengths": [{ "share": 1, "mean": "30min" }],
        "manifest": "none", "rungs": ["600kbps", "1.2Mbps", "2.5Mbps", "4.5Mbps", "7Mbps"],
        "popularity": { "exponent": 1.0 }, "releases": { "per_day": 3 }
      },
      // A session is one play of one title, and the week starts on Monday.
      "viewers": {
        "memberships": 100000, "sessions_per_day": 0.6, "complete_share": 0.6,
        "diurnal": "evening", "weekly": [1, 1, 1, 1, 1, 1, 1],
        "access": [{ "share": 0.7, "rate": "50Mbps", "line": "fixed" }, { "share": 0.3, "rate": "10Mbps", "line": "mobile" }]
      },
      "network": { "edge_link": "10Gbps", "origin_link": "10Gbps" },
      "cdn": {
        // There are no own sites. The other keys describe one that could be built.
        "edge": { "sites": 0, "servers": 1, "disk": "2TB", "server_throughput": "20Gbps" },
        // "share" is a vendor's part of the viewers. A commitment is paid even if it is not used.
        "providers": [
          { "name": "oak", "share": 0.7, "hit_ratio": 0.96, "contracts": [
            { "per_gb": [{ "price": 0.02 }, { "above": "500TB", "price": 0.015 }], "commitment": "800TB" }
          ] },
          { "name": "elm", "share": 0.3, "hit_ratio": 0.96, "contracts": [{ "per_gb": [{ "price": 0.01 }] }] }
        ],
        "prices": {
          "assumed": true, // Delete this line when the prices are yours.
          "currency": "$",
          "owned": {
            // The origin: its traffic and storage, and encoding an hour of video in one codec.
            "transit": { "per_gb": [{ "price": 0.025 }] }, "origin_storage_per_gb_month": 0.018, "encoding_per_hour": 3,
            // Own sites: a rented server with its disks and port, the staff, and traffic to viewers.
            "server_month": 600, "edge_server": 0, "disk_per_tb": 0, "port_per_gbps": 0,
            "sites_month": 1500, "peering": { "per_mbps": 0.30 }
          }
        }
      }
    }

    """
}
