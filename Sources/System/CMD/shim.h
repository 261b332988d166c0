// The part of libmd that simrun calls.
#include <sha2.h>
