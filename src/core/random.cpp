// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include <cmath>
#include <numbers>

namespace stakemine {
namespace {

// Philox4x64-10, with the constants of its paper. Its library, Random123, is missing from conda-forge.
std::array<std::uint64_t, 4> philox(std::array<std::uint64_t, 4> counter, std::array<std::uint64_t, 2> key) {
  __extension__ using Wide = unsigned __int128;
  constexpr Wide kFirstFactor = 0xD2E7470EE14C6C93, kSecondFactor = 0xCA5A826395121157;
  constexpr std::uint64_t kFirstKeyStep = 0x9E3779B97F4A7C15, kSecondKeyStep = 0xBB67AE8584CAA73B;
#pragma GCC unroll 10
  for (int round = 0; round < 10; ++round) {
    const Wide first = kFirstFactor * counter[0], second = kSecondFactor * counter[2];
    counter = {static_cast<std::uint64_t>(second >> 64) ^ counter[1] ^ key[0], static_cast<std::uint64_t>(second),
               static_cast<std::uint64_t>(first >> 64) ^ counter[3] ^ key[1], static_cast<std::uint64_t>(first)};
    key = {key[0] + kFirstKeyStep, key[1] + kSecondKeyStep};
  }
  return counter;
}

}  // namespace

KeyedRandom::KeyedRandom(std::uint64_t seed, Purpose purpose, std::uint64_t node, std::uint64_t round) noexcept
    : seed_(seed), purpose_(static_cast<std::uint64_t>(purpose)), node_(node), round_(round) {}

std::uint64_t KeyedRandom::bits() noexcept {
  if (next_ == buffer_.size()) {
    buffer_ = philox({block_++, node_, round_, 0}, {seed_, purpose_});
    next_ = 0;
  }
  return buffer_[next_++];
}

double KeyedRandom::uniform() noexcept {
  return static_cast<double>(bits() >> 11) * 0x1p-53;
}

double KeyedRandom::uniform_open() noexcept {
  return (static_cast<double>(bits() >> 12) + 0.5) * 0x1p-52;
}

std::uint64_t KeyedRandom::below(std::uint64_t bound) noexcept {
  __extension__ using Wide = unsigned __int128;
  Wide product = static_cast<Wide>(bits()) * bound;
  if (static_cast<std::uint64_t>(product) < bound) {
    const std::uint64_t threshold = (0 - bound) % bound;
    while (static_cast<std::uint64_t>(product) < threshold) product = static_cast<Wide>(bits()) * bound;
  }
  return static_cast<std::uint64_t>(product >> 64);
}

double KeyedRandom::normal() noexcept {
  const double radius = std::sqrt(-2.0 * std::log(uniform_open()));
  return radius * std::cos(2.0 * std::numbers::pi * uniform());
}

double KeyedRandom::exponential() noexcept {
  return -std::log(uniform_open());
}

}  // namespace stakemine
