// SPDX-License-Identifier: Apache-2.0
/// The counters of one logical process, which other threads can read while it runs.
#pragma once

#include "stakemine/engine/totals.hpp"

#include "engine/atomics.hpp"

#include <array>
#include <atomic>
#include <bit>
#include <cstdint>

namespace stakemine::engine {

/// A sequence lock (H.-J. Boehm, "Can seqlocks get along with programming language memory models?", 2012). There is one
/// writer at a time, which never waits, because it publishes at every hand-over. Readers are rare and try again if a
/// write interfered.
template <class Atomics = StdAtomics>
class PublishedTotals {
 public:
  void publish(const Totals& totals) noexcept {
    const std::uint32_t version = version_.load(std::memory_order_relaxed);
    version_.store(version + 1, std::memory_order_relaxed);
    // A thread that reads one of the new words below also reads the odd version, or a later one.
    Atomics::fence(std::memory_order_release);
    const auto words = std::bit_cast<Words>(totals);
    for (std::size_t i = 0; i < words.size(); ++i) words_[i].store(words[i], std::memory_order_relaxed);
    version_.store(version + 2, std::memory_order_release);
  }

  [[nodiscard]] Totals read() const noexcept {
    while (true) {
      const std::uint32_t before = version_.load(std::memory_order_acquire);
      Words words;
      for (std::size_t i = 0; i < words.size(); ++i) words[i] = words_[i].load(std::memory_order_relaxed);
      Atomics::fence(std::memory_order_acquire);
      if (before % 2 == 0 && version_.load(std::memory_order_relaxed) == before) return std::bit_cast<Totals>(words);
      Atomics::pause();
    }
  }

 private:
  using Words = std::array<std::uint64_t, sizeof(Totals) / sizeof(std::uint64_t)>;
  static_assert(sizeof(Words) == sizeof(Totals));

  typename Atomics::template Atomic<std::uint32_t> version_{0};
  std::array<typename Atomics::template Atomic<std::uint64_t>, std::tuple_size_v<Words>> words_{};
};

}  // namespace stakemine::engine
