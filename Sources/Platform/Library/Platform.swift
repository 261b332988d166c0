// Platform: the module that library users import. It offers scenarios, the simulation and its results together.
@_exported public import Findings
@_exported public import PlatformCore
@_exported public import PlatformRunners
@_exported public import Scenarios
