// SPDX-License-Identifier: Apache-2.0
// The libFuzzer program of the target STAKEMINE_FUZZ_TARGET.
#include "system/fuzz/targets.hpp"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  stakemine::fuzz::STAKEMINE_FUZZ_TARGET({data, size});
  return 0;
}
