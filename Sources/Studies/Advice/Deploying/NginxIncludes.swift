import Scenarios
import SimEngine

/// The two files that an nginx includes: one in `http`, and one in the location of on-demand segments.
///
/// No active line takes a token out of the cache key or overrides the origin's headers.
struct NginxIncludes {
  /// What follows the zone's name in `proxy_cache_path`.
  let sizes: String
  let minUses: Int
  let validity: String
  let cache: CacheSettings
  let today: ServerSetup.Today

  private var keys: SessionKeySettings { today.keys }

  private static let keyStart = "proxy_cache_key $scheme$proxy_host/$host"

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
      map $request_uri $uri_without_cmcd {
          "~^([^?]*)\?CMCD=[^&]*$"         $1;
          "~^([^?]*\?)CMCD=[^&]*&(.*)$"    $1$2;
          "~^([^?]*\?.*)&CMCD=[^&]*(.*)$"  $1$2;
          default                          $request_uri;
      }
      """#
    return keys.cmcd > 0 ? [path, "", map] : [path]
  }

  var location: [String] {
    let common = """
      # Include this file where you proxy on-demand segments, in place of the same directives.
      # It must not apply to playlists, encryption keys or live segments. YOUR_ZONE is your zone's name.
      proxy_cache YOUR_ZONE;
      proxy_cache_min_uses \(minUses);
      proxy_cache_lock \(cache.coalesces ? "on" : "off");

      # This needs ETag or Last-Modified from the origin. A longer max-age there saves the requests too.
      proxy_cache_revalidate on;

      # The lifetime if the origin sends none. For that long, a copy is served without the origin's checks,
      # so keep your own value if it checks cookies, headers or the expiry of tokens.
      \(today.mayExtendLifetime ? "" : "# ")proxy_cache_valid 200 206 \(validity);
      """
    return [common] + (keys.share > 0 ? keyLines : [])
  }

  private var keyLines: [String] {
    var lines = [
      "", "# A new key empties the cache. If your key has more, such as a cookie or $slice_range, append that.",
    ]
    if keys.cmcd > 0 { lines.append("\(Self.keyStart)$uri_without_cmcd;") }
    guard keys.token > 0 else { return lines }
    let usable = keys.contentParameters.filter {
      $0.wholeMatch(of: #/[A-Za-z0-9_]+/#.matchingSemantics(.unicodeScalar)) != nil
    }
    let query = usable.map { "\($0)=$arg_\($0)" } + (usable == keys.contentParameters ? [] : ["$YOUR_OTHER_PARAMETERS"])
    let tokens = """
      # A key without tokens \(today.tokenGain).
      # Enable it\(keys.cmcd > 0 ? ", in place of the line above," : "") ONLY IF the edge checks every token, as with secure_link.
      # Otherwise anyone gets a cached segment without a token. The key must keep each parameter that
      # selects content, and a token in the path must be rewritten out of $uri.
      # \(Self.keyStart)$uri\(query.isEmpty ? "" : "?" + query.joined(separator: "&"));
      """
    return lines + [tokens]
  }
}
