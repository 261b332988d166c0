// A client of release a35d641e: it changes the rows of a table of sessions, and uses types that CDNModel re-exports.
import AccessLogs
import CDNModel
import Scenarios

var viewers = ViewerSettings()
viewers.listed = try ListedSession.table(
  Array("arrived_s,site,title,from_s,watch_s,actions\n9,a,t,0.1,60,seek@5:20\n2,a,t,0,30,\n".utf8),
  source: "sessions.csv",
  sites: ["a"], titles: ["t"])
for index in viewers.listed.indices { viewers.listed[index].watchS *= 2 }
precondition(viewers.listed.map(\.watchS) == [60, 120])
precondition(viewers.listed[1].fromS == 0.1 && viewers.listed[1].actions == [.seek(at: 5, to: 20)])

let trace = CDNModel.RequestTrace(name: "three", ids: [0, 1, 0], bytes: [5, 7, 5])
let answers: [AccessLogs.LoggedAnswer] = trace.answers
precondition(trace.footprintBytes == 12 && answers.isEmpty && TraceReader().format == .auto)
