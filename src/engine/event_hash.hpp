// SPDX-License-Identifier: Apache-2.0
/// Inline version of event_hash, for the code that commits events and calls it for each one.
#pragma once

#include "stakemine/engine/message.hpp"

#include <array>
#include <bit>
#include <cstdint>

// Short inputs use no vector instructions. With AVX2, xxhash.h changes the options of g++, which then cannot inline it.
#define XXH_VECTOR XXH_SCALAR
#define XXH_INLINE_ALL
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wconversion"
#pragma GCC diagnostic ignored "-Wpedantic"
#include <xxhash.h>
#pragma GCC diagnostic pop

namespace stakemine::engine {

/// XXH3 (64 bits, Y. Collet) of the event's bytes.
[[nodiscard, gnu::flatten]] inline std::uint64_t inline_event_hash(const Message& event) noexcept {
  // The processor waits if it reads 64 bits that were just written as two halves, so these are joined in registers.
  static_assert(std::endian::native == std::endian::little);
  const auto join = [](std::uint32_t low, std::uint32_t high) { return low | std::uint64_t{high} << 32; };
  const auto body = std::bit_cast<std::array<std::uint64_t, 3>>(event.body);
  const std::array words{std::bit_cast<std::uint64_t>(event.time),
                         event.sequence,
                         event.bytes,
                         join(event.source, event.target),
                         join(event.kind, static_cast<std::uint32_t>(event.origin)),
                         body[0],
                         body[1],
                         body[2]};
  static_assert(sizeof words == sizeof event);
  return XXH3_64bits(words.data(), sizeof words);
}

}  // namespace stakemine::engine
