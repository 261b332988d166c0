// Asks the processor to fetch the cache line of an address that will be written soon. Never faults, changes nothing.
static inline void prefetch_line(const void *address) { __builtin_prefetch(address, 1, 3); }

// Reads a byte, which must exist, to bring its cache line in. Processors drop many of the prefetches of a tight loop,
// whereas they overlap these loads and complete them all.
static inline void load_line(const void *address) { (void)*(const volatile char *)address; }
