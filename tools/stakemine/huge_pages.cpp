// SPDX-License-Identifier: Apache-2.0
// Asks Linux for huge pages for large arrays, as NumPy does. With millions of miners, page faults and the translation
// of addresses otherwise take much of the time. The linker sends all calls of operator new here (--wrap), so that
// sanitizers and other allocators can still replace that operator.
#include "core/platform/single_heap.hpp"

#include <cstddef>

namespace stakemine::tools {
namespace {

void* with_huge_pages(void* memory, std::size_t bytes) {
  if (bytes >= platform::kLargeArrayBytes) platform::note_large_array(memory, bytes);
  return memory;
}

}  // namespace

extern "C" {
void* __real__Znwm(std::size_t bytes);  // new
void* __real__Znam(std::size_t bytes);  // new[]
void* __real__ZnwmSt11align_val_t(std::size_t bytes, std::size_t alignment);

void* __wrap__Znwm(std::size_t bytes) {
  return with_huge_pages(__real__Znwm(bytes), bytes);
}
void* __wrap__Znam(std::size_t bytes) {
  return with_huge_pages(__real__Znam(bytes), bytes);
}
void* __wrap__ZnwmSt11align_val_t(std::size_t bytes, std::size_t alignment) {
  return with_huge_pages(__real__ZnwmSt11align_val_t(bytes, alignment), bytes);
}
}

}  // namespace stakemine::tools
