// The part of liblzma that simrun calls.
#include <lzma.h>
