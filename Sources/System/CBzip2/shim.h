// The part of libbz2 that simrun calls.
#include <bzlib.h>
