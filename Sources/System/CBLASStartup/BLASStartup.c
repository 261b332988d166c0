// OpenBLAS starts one thread a processor while it is loaded, before main(), and each spins in sched_yield for a while.
// simrun computes its matrix products on the calling thread, so those threads only cost CPU time.
//
// OPENBLAS_NUM_THREADS cannot be set early enough in a dynamic executable, because the C library resets the environment
// after .preinit_array has run. OpenBLAS leaves its two counters alone if they are not zero, so they are set directly.
// They are weak because a build of OpenBLAS without threads may lack them.
#include "CBLASStartup.h"

extern int blas_cpu_number __attribute__((weak));
extern int blas_num_threads __attribute__((weak));

static void use_one_thread(void) {
  if (&blas_cpu_number && &blas_num_threads) blas_cpu_number = blas_num_threads = 1;
}

__attribute__((section(".preinit_array"), used)) static void (*const before_libraries)(void) = use_one_thread;
