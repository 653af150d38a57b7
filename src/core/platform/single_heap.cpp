// SPDX-License-Identifier: Apache-2.0
#include "core/platform/single_heap.hpp"

#include "core/platform/platform.hpp"

#include <algorithm>
#include <atomic>

#include <malloc.h>
#include <sys/resource.h>

namespace stakemine::platform {
namespace {

std::atomic<bool> heaps_grow_in_steps{false};
constexpr int kHeapStepBytes = 64 << 20;
constexpr int kLargestInHeapBytes = 32 << 20;  // glibc accepts no more

}  // namespace

void use_single_heap() {
#ifdef __GLIBC__
  ::mallopt(M_ARENA_MAX, 1);
#endif
}

void keep_freed_memory() {
#ifdef __GLIBC__
  constexpr int kMaxKeptBytes = 256 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kLargestInHeapBytes);
  ::mallopt(M_TRIM_THRESHOLD, kMaxKeptBytes);
#endif
}

void expect_large_arrays() {
#ifdef __GLIBC__
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA})
    if (rlimit limit{}; ::getrlimit(resource, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return;
  heaps_grow_in_steps = ::mallopt(M_TOP_PAD, kHeapStepBytes) == 1;
#endif
}

void release_freed_memory() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

void limit_kept_memory([[maybe_unused]] double bytes) {
#ifdef __GLIBC__
  constexpr int kMinBytes = 256 << 10;
  if (bytes >= 2 * kLargestInHeapBytes) return;
  // Setting one threshold stops glibc from adapting the other, so both are set, in glibc's own ratio.
  const int kept_bytes = std::max(kMinBytes, static_cast<int>(bytes));
  ::mallopt(M_TRIM_THRESHOLD, kept_bytes);
  ::mallopt(M_MMAP_THRESHOLD, kept_bytes / 2);
#endif
}

void note_large_array(void* memory, std::size_t bytes) noexcept {
  constexpr std::size_t kTwoHugePagesBytes = std::size_t{4} << 20;
  // The allocator writes behind each array. A page can only become huge before that, so the advice looks ahead.
  if (heaps_grow_in_steps) {
    advise_huge_pages(memory, bytes + kHeapStepBytes);
    return;
  }
  if (bytes >= kTwoHugePagesBytes) advise_huge_pages(memory, bytes);
}

void fit_heaps_to_address_limit() {
#ifdef __GLIBC__
  constexpr rlim_t kLimitBytesPerHeap = rlim_t{8} * (64 << 20), kMaxHeaps = 1024;
  if (rlimit limit{}; ::getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur / kLimitBytesPerHeap < kMaxHeaps)
    ::mallopt(M_ARENA_MAX, static_cast<int>(std::max<rlim_t>(1, limit.rlim_cur / kLimitBytesPerHeap)));
#endif
}

}  // namespace stakemine::platform
