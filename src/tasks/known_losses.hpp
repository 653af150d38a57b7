// SPDX-License-Identifier: Apache-2.0
/// Remembers the losses of models on held-out rows. Runs with the same seed often train the same models, for example if
/// they differ only in their validators or in their rules of pay.
///
/// The key is a hash of the model, its parameters and the rows, so no code has to know which config keys affect the
/// training.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/learning/model.hpp"

#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::tasks {

/// A table of fixed size, in which a new loss replaces an older one. It has no effect on results. Thread-safe.
class KnownLosses {
 public:
  /// The table takes at most this much memory, and at most 32 MiB.
  explicit KnownLosses(double most_bytes);

  /// Returns a hash of the model's options; nothing if its loss may depend on more than those and its parameters.
  [[nodiscard]] static std::optional<std::uint64_t> key_of(const config::Choice<learning::Model>& model);
  /// Returns a hash of a model's key and of all that its loss reads of these rows. \pre the rows are dense.
  [[nodiscard]] static std::uint64_t key_of(std::uint64_t model, std::size_t classes,
                                            const learning::LabelledRows& rows);

  /// Returns the loss of these parameters, and calls `compute` if it is not known. \param key of the model and rows.
  template <class Compute>
  [[nodiscard]] double loss(std::uint64_t key, std::span<const double> parameters, const Compute& compute) {
    const auto [slot, tag] = tagged_slot_of(key, parameters);
    std::uint64_t bits = slot->bits.load(std::memory_order_relaxed);
    if ((slot->check.load(std::memory_order_relaxed) ^ bits) == tag) return std::bit_cast<double>(bits);
    bits = std::bit_cast<std::uint64_t>(compute());
    slot->bits.store(bits, std::memory_order_relaxed);
    slot->check.store(tag ^ bits, std::memory_order_relaxed);
    return std::bit_cast<double>(bits);
  }

 private:
  /// `check` is the tag combined with the bits. If two threads write a slot at once, its halves do not match any tag,
  /// so no lock is needed.
  struct Slot {
    std::atomic<std::uint64_t> bits{0}, check{0};
  };
  /// Slot and tag come from two independent hashes, so a wrong match has a probability of 2^-64.
  struct TaggedSlot {
    Slot* slot;
    std::uint64_t tag;
  };
  [[nodiscard]] TaggedSlot tagged_slot_of(std::uint64_t key, std::span<const double> parameters);

  std::vector<Slot> slots_;  // their number is a power of two
};

}  // namespace stakemine::tasks
