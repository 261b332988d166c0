package import TextFormats

// The lists of `simrun media inspect` that grow with the length of a file.
extension MediaFile {
  package func writeBoxes(_ out: inout JSONWriter) {
    out.open("[")
    for record in tree.records {
      out.open("[")
      out.value(Int(record.depth))
      out.value(record.type.description)
      out.value(record.offset)
      out.value(record.size)
      out.close("]")
    }
    out.close("]")
  }

  package func writeFragments(_ out: inout JSONWriter) {
    out.open("[")
    for fragment in fragments {
      out.open("{")
      out.key("offset")
      out.value(fragment.offset)
      out.key("size")
      out.value(fragment.size)
      out.key("seq")
      out.value(fragment.sequenceNumber)
      out.key("trafs")
      out.open("[")
      for track in fragment.tracks {
        out.open("{")
        writeTrackFragment(track, &out)
        out.close("}")
      }
      out.close("]")
      out.close("}")
    }
    out.close("]")
  }

  private func writeTrackFragment(_ fragment: TrackFragment, _ out: inout JSONWriter) {
    out.key("track")
    out.value(fragment.trackID)
    out.key("tfhd_flags")
    out.value(fragment.flags)
    out.key("base_data_offset")
    out.value(fragment.baseDataOffset)
    out.key("bmdt")
    if let time = fragment.decodeTime { out.value(time) } else { out.null() }
    out.key("tfdt_version")
    if let version = fragment.decodeTimeVersion { out.value(version) } else { out.null() }
    out.key("truns")
    out.open("[")
    for run in fragment.runs {
      out.open("{")
      out.key("flags")
      out.value(run.flags)
      out.key("version")
      out.value(run.version)
      out.key("count")
      out.value(run.count)
      out.key("data_offset")
      out.value(run.dataOffset)
      out.key("first_sample_flags")
      out.value(run.firstSampleFlags)
      out.close("}")
    }
    out.close("]")
    // Without an initialisation segment the defaults are unknown, and so is what the runs add up to.
    guard movie != nil, let track = tracks.first(where: { $0.id == fragment.trackID }) else { return }
    out.key("samples")
    out.value(fragment.rows.count)
    out.key("duration")
    out.value(fragment.duration)
    out.key("bytes")
    out.value(fragment.bytes)
    if let offset = fragment.firstOffset {
      out.key("first_offset")
      out.value(offset)
    }
    out.key("first_dts")
    out.value(fragment.startDecodeTime)
    out.key("end_dts")
    out.value(fragment.endDecodeTime)
    var earliest: Int64?
    var syncs: [Int] = []
    for (row, sample) in track.samples.samples(in: fragment.rows).enumerated() {
      earliest = min(earliest ?? Int64.max, sample.compositionTime)
      if sample.isSync { syncs.append(row) }
    }
    out.key("min_cts")
    if let earliest { out.value(earliest) } else { out.null() }
    out.key("sync")
    out.open("[")
    for row in syncs { out.value(row) }
    out.close("]")
  }

  package func writeIndexes(_ out: inout JSONWriter) {
    guard !indexes.isEmpty else { return out.null() }
    out.open("[")
    for index in indexes {
      out.open("{")
      out.key("offset")
      out.value(index.offset)
      out.key("size")
      out.value(index.size)
      out.key("ref_id")
      out.value(index.referenceID)
      out.key("timescale")
      out.value(index.timescale)
      out.key("ept")
      out.value(index.earliestPresentationTime)
      out.key("first_offset")
      out.value(index.firstOffset)
      out.key("refs")
      out.open("[")
      for reference in index.references {
        out.open("[")
        out.value(reference.isIndex ? 1 : 0)
        out.value(reference.size)
        out.value(reference.duration)
        out.value(reference.startsWithAccessPoint ? 1 : 0)
        out.value(reference.accessPointType)
        out.value(reference.accessPointDelta)
        out.close("]")
      }
      out.close("]")
      out.close("}")
    }
    out.close("]")
  }

  package func writeEvents(_ out: inout JSONWriter) {
    guard !events.isEmpty else { return out.null() }
    out.open("[")
    for event in events {
      out.open("{")
      out.key("offset")
      out.value(event.offset)
      out.key("version")
      out.value(event.fields.version)
      out.key("scheme")
      out.value(event.scheme)
      out.key("value")
      out.value(event.value)
      out.key("timescale")
      out.value(event.fields.timescale)
      if event.fields.version == 0 {
        out.key("ptd")
        out.value(event.fields.presentationTimeDelta)
      } else {
        out.key("pt")
        out.value(event.fields.presentationTime)
      }
      out.key("dur")
      out.value(event.fields.duration)
      out.key("id")
      out.value(event.fields.identifier)
      out.key("n")
      out.value(event.messageSize)
      out.close("}")
    }
    out.close("]")
  }
}
