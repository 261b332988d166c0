// CDNModel: the module that library users import. It adds the readers of traces and access logs to CDNCore, so that the
// platform can be compiled without waiting for AccessLogs.
@_exported public import CDNCore
