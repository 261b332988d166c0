// The part of minizip that simrun calls.
#include <minizip/unzip.h>
