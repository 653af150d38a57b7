// SPDX-License-Identifier: Apache-2.0
#include "core/platform/single_heap.hpp"

#include <malloc.h>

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

}  // namespace stakemine::platform
