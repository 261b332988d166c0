/// A language tag (RFC 5646) in a normal form, in which `deu`, `ger` and `DE` all read `de`.
package struct LanguageTag: Hashable, Sendable, CustomStringConvertible {
  /// In lower case, the language first; empty if the tag names no language.
  private let subtags: [Substring]

  package init(_ text: String) {
    var parts = text.lowercased().split { $0 == "-" || $0 == "_" || $0.isWhitespace }
    if let first = parts.first { parts[0] = Self.shortCodes[first] ?? first }
    if let group = parts.first.flatMap({ Self.macrolanguages[$0] }) { parts.insert(group, at: 0) }
    subtags = parts.first == "und" ? [] : parts
  }

  /// The language without script or region; `nil` if the tag names none.
  package var primary: String? { subtags.first.map(String.init) }

  package var description: String { subtags.joined(separator: "-") }

  /// How well a track with another tag suits a viewer who wants this one; `nil` if it is in another language.
  ///
  /// For `pt-BR` the order is `pt-BR`, then `pt`, then `pt-PT`.
  package func closeness(of other: LanguageTag) -> Int? {
    let common = zip(subtags, other.subtags).prefix { $0 == $1 }.count
    return common == 0 ? nil : 2 * common + (common == other.subtags.count ? 1 : 0)
  }

  /// Languages that packagers also tag with the code of their group.
  private static let macrolanguages: [Substring: Substring] = ["cmn": "zh", "yue": "zh", "nb": "no", "nn": "no"]

  /// The code of ISO 639-1 for each code of ISO 639-2 that has one, and for three withdrawn codes.
  private static let shortCodes = Dictionary(
    uniqueKeysWithValues: codePairs.split(separator: " ").map { ($0.dropLast(3), $0.suffix(2)) })

  private static let codePairs = """
    aar:aa abk:ab afr:af aka:ak alb:sq amh:am ara:ar arg:an arm:hy asm:as ava:av ave:ae aym:ay aze:az bak:ba bam:bm \
    baq:eu bel:be ben:bn bih:bh bis:bi bod:bo bos:bs bre:br bul:bg bur:my cat:ca ces:cs cha:ch che:ce chi:zh chu:cu \
    chv:cv cor:kw cos:co cre:cr cym:cy cze:cs dan:da deu:de div:dv dut:nl dzo:dz ell:el eng:en epo:eo est:et eus:eu \
    ewe:ee fao:fo fas:fa fij:fj fin:fi fra:fr fre:fr fry:fy ful:ff geo:ka ger:de gla:gd gle:ga glg:gl glv:gv gre:el \
    grn:gn guj:gu hat:ht hau:ha heb:he her:hz hin:hi hmo:ho hrv:hr hun:hu hye:hy ibo:ig ice:is ido:io iii:ii iku:iu \
    ile:ie ina:ia ind:id ipk:ik isl:is ita:it jav:jv jpn:ja kal:kl kan:kn kas:ks kat:ka kau:kr kaz:kk khm:km kik:ki \
    kin:rw kir:ky kom:kv kon:kg kor:ko kua:kj kur:ku lao:lo lat:la lav:lv lim:li lin:ln lit:lt ltz:lb lub:lu lug:lg \
    mac:mk mah:mh mal:ml mao:mi mar:mr may:ms mkd:mk mlg:mg mlt:mt mon:mn mri:mi msa:ms mya:my nau:na nav:nv nbl:nr \
    nde:nd ndo:ng nep:ne nld:nl nno:nn nob:nb nor:no nya:ny oci:oc oji:oj ori:or orm:om oss:os pan:pa per:fa pli:pi \
    pol:pl por:pt pus:ps que:qu roh:rm ron:ro rum:ro run:rn rus:ru sag:sg san:sa sin:si slk:sk slo:sk slv:sl sme:se \
    smo:sm sna:sn snd:sd som:so sot:st spa:es sqi:sq srd:sc srp:sr ssw:ss sun:su swa:sw swe:sv tah:ty tam:ta tat:tt \
    tel:te tgk:tg tgl:tl tha:th tib:bo tir:ti ton:to tsn:tn tso:ts tuk:tk tur:tr twi:tw uig:ug ukr:uk urd:ur uzb:uz \
    ven:ve vie:vi vol:vo wel:cy wln:wa wol:wo xho:xh yid:yi yor:yo zha:za zho:zh zul:zu \
    in:id iw:he ji:yi
    """
}
