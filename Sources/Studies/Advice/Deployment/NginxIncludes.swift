import Scenarios

/// The two files that an nginx includes: one in `http`, and one in the location that already caches segments.
struct NginxIncludes {
  /// What follows the zone's name in `proxy_cache_path`.
  let sizes: String
  /// The line with `proxy_cache_min_uses`.
  let admission: String
  let cache: CacheSettings
  let today: ServerSetup.Today

  var http: [String] {
    let path = """
      # Include this file in the http block, in place of your proxy_cache_path. From that line, take
      #   YOUR_PATH    the folder
      #   YOUR_LEVELS  the whole levels parameter, or nothing if it has none; other levels break a reload
      #   YOUR_ZONE    the name of the zone
      # The key zone is shared memory. max_size must leave some of the file system free.
      proxy_cache_path YOUR_PATH YOUR_LEVELS use_temp_path=off keys_zone=YOUR_ZONE:\(sizes);
      """
    let map = #"""
      # Only for the key without CMCD, whose conditions are in the location's file:
      # map $request_uri $uri_without_cmcd {
      #     "~^([^?]*)\?CMCD=[^&]*$"         $1;
      #     "~^([^?]*\?)CMCD=[^&]*&(.*)$"    $1$2;
      #     "~^([^?]*\?.*)&CMCD=[^&]*(.*)$"  $1$2;
      #     default                          $request_uri;
      # }
      """#
    return today.keys.cmcd > 0 ? [path, "", map] : [path]
  }

  var location: [String] {
    let common = """
      # Include this file in the location that already caches segments, in place of the same directives.
      # Keep your proxy_cache, proxy_cache_key and proxy_cache_valid. Add no location: it can bypass access checks.
      # If the location also serves live streams, delete the next two lines.
      \(admission)
      proxy_cache_lock \(cache.coalesces ? "on" : "off");

      # This needs ETag or Last-Modified from the origin.\(cache.refetches ? " It was not part of the compared design." : "")
      \(cache.refetches ? "# " : "")proxy_cache_revalidate on;

      # A slow fetch then finishes after its client has timed out. The retry finds the segment if it was stored,
      # so each further use in proxy_cache_min_uses costs a player one more timeout behind a slow origin.
      proxy_ignore_client_abort on;
      """
    let names = today.keys.contentParameters
    let usable = names.filter { $0.wholeMatch(of: #/[A-Za-z0-9_]+/#.matchingSemantics(.unicodeScalar)) != nil }
    let query = usable.map { "\($0)=$arg_\($0)" } + (usable == names ? [] : ["$YOUR_OTHER_PARAMETERS"])
    let key = """
      # Keep all else that selects content in your key, such as $host, a parameter or $slice_range.
      # proxy_cache_key $scheme$proxy_host
      """
    let cmcd = ["# Also enable the map in the file for the http block.", "\(key)$uri_without_cmcd;"]
    let tokens = [
      "# A token in the path must be rewritten out of $uri.",
      "\(key)$uri\(query.isEmpty ? "" : "?" + query.joined(separator: "&"));",
    ]
    return [common] + today.keyAdvice(cmcd: cmcd, tokens: tokens)
  }
}
