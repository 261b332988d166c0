// A client of release 14e3cacc: it names types through the modules that re-exported them in that release.
import AccessLogs
import CDNModel
import ClusterModel
import QuantEval

let trace = CDNModel.RequestTrace(name: "three", ids: [0, 1, 0], bytes: [5, 7, 5])
let answers: [AccessLogs.LoggedAnswer] = trace.answers
precondition(trace.footprintBytes == 12 && answers.isEmpty)

var slots = ClusterModel.SlotSet()
slots.insert(12182)
precondition(slots.count == 1 && ClusterModel.HashSlot(key: "{foo}bar") == HashSlot(12182))

let tensor = QuantEval.Tensor(shape: [2, 2], values: [1, 2, 3, 4])
precondition(tensor.shape == [2, 2] && tensor.values.reduce(0, +) == 10)
