// ClusterStudies: what `simrun cluster` reads and replays on ClusterModel.
//
//   Commands/  the commands of clients, such as SET and MULTI, and their replies
//   Layouts/   the nodes and slots of a real cluster, from its files
//   Scripts/   sequences of commands and faults, with the replies of each node
