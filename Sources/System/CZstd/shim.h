// The part of libzstd that simrun calls.
#include <zstd.h>
#include <zstd_errors.h>
