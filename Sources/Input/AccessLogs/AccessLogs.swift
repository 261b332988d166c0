// Reads the access logs of web servers and CDNs.
//
// This module has what runs once for a file or a field: the notations of formats, their recognition, the tests of the
// fields, and the reports. It is not optimised. The loops over lines and requests are in LogRequests.

@_exported public import LogRequests
