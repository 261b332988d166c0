import TextFormats

extension RowLayout {
  init(_ columns: ExportColumns) {
    self.init()
    func amount(_ column: ExportColumns.Column?, in unit: StatedUnit = .seconds) -> Amount {
      (column?.index, column?.hasUnits == true ? unit : nil)
    }
    let isMux = columns.vendor == .mux && columns.sample(.watch)?.key.hasPrefix("view") == true
    hasCounts = columns.hasCounts
    time = (columns[.time] ?? columns[.endTime])?.index ?? 0
    timeOfDay = columns.timeOfDay?.index
    endTime = columns.watchesUntilEnd ? columns[.endTime]?.index : nil
    title = columns[.title]?.index ?? 0
    isTitleID = columns.sample(.title)?.isNamedAsID ?? false
    titlePrefixes = columns.titlePrefixes
    titleLabel = columns.titleLabel
    plays = columns[.plays]?.index
    isWatchMean = columns[.watch] == nil
    watch = amount(columns[isWatchMean ? .meanWatch : .watch])
    // Mux's watch_time includes the wait for a video that never starts.
    otherWatches = columns.candidates(.watch).filter { isMux && $0.key.hasPrefix("view") && $0.meaning?.unit == nil }
      .map(\.index)
    playingTime = otherWatches.first { columns.samples[$0].key == "viewplayingtime" }
    let mean = columns.meanBesideSum
    meanWatch = (amount(mean), Float(mean?.unit?.factor ?? 1))
    isEmptyUnplayed =
      isMux && !columns.samples.contains { $0.key == "watched" } && columns.sample(.watch)?.content != .empty
    failures = columns.unassigned.compactMap { sample in
      if sample.key == "plays" { return (sample.index, false) }
      if ColumnRole.failureFlags.contains(sample.key) { return (sample.index, true) }
      return columns[.watch] != nil && ["watched", "played"].contains(sample.key) ? (sample.index, false) : nil
    }
    position = amount(columns[.position])
    endPosition = amount(columns[.endPosition])
    length = amount(columns[.length])
    bitrate = amount(columns[.bitrate], in: .kilobits)
    device = columns[.device]?.index
    viewer = columns[.viewer]?.index
    view = columns[.view]?.index
    hasExactTimes = columns.timeStep == 0
    isVisitID = columns.hasVisitIDs
    hasTruncatedViewIDs = columns.sample(.view)?.hasTruncatedIDs ?? false
    otherIDs = (columns.hasCounts ? columns.otherLabels : columns.possibleViewIDs).map(\.index)
    media = columns[.media]?.index
    listsMediaTypes = columns.isGiven(.media) || columns.sample(.media)?.listsMediaTypes == true
    event = columns[.event]?.index
    startEvent = Array((columns.startEvent ?? "").utf8)
    live = columns[.live]?.index
    isLiveFlag = columns.isGiven(.live) || columns.sample(.live)?.isFlag == true
    site = (columns[.site] ?? columns[.country])?.index
    dimensions = columns.hasCounts ? columns.dimensions.map(\.index) : []
  }
}

extension ExportColumns {
  /// Whether the watch time is the time from the start to the end, for lack of a column.
  var watchesUntilEnd: Bool {
    !hasCounts && self[.watch] == nil && self[.time] != nil && sample(.endTime)?.hasTimes == true && timeOfDay == nil
      && timeStep == 0
  }
}
