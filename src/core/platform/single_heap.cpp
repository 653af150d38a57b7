// SPDX-License-Identifier: Apache-2.0
#include "core/platform/single_heap.hpp"

#include <algorithm>

#include <malloc.h>
#include <sys/resource.h>

namespace stakemine::platform {

void use_single_heap() {
#ifdef __GLIBC__
  constexpr int kLargestInHeapBytes = 32 << 20;  // glibc accepts no more
  constexpr int kMostKeptBytes = 256 << 20;
  ::mallopt(M_ARENA_MAX, 1);
  ::mallopt(M_MMAP_THRESHOLD, kLargestInHeapBytes);
  ::mallopt(M_TRIM_THRESHOLD, kMostKeptBytes);
#endif
}

void fit_heaps_to_address_limit() {
#ifdef __GLIBC__
  constexpr rlim_t kLimitBytesPerHeap = rlim_t{8} * (64 << 20), kMostHeaps = 1024;
  if (rlimit limit{}; ::getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur / kLimitBytesPerHeap < kMostHeaps)
    ::mallopt(M_ARENA_MAX, static_cast<int>(std::max<rlim_t>(1, limit.rlim_cur / kLimitBytesPerHeap)));
#endif
}

}  // namespace stakemine::platform
