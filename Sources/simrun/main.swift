// simrun: arguments in, tables out. Each verb stands in Verbs/; what it does is in the libraries.

import Glibc
import Reporting
import TextFormats

Interruption.install()
OpenedFiles.startProtecting()
QuantVerbs.installModels()
let arguments = Array(CommandLine.arguments.dropFirst())
exit(Simrun.run(arguments).rawValue)
