// SPDX-License-Identifier: Apache-2.0
/// Errors that a model can plant in the source that it checks. Tests that the model finds them show that the model can
/// fail.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <source_location>
#include <span>
#include <string_view>

namespace stakemine::model_check {

enum class Plant {
  nothing,
  missing_acquire,  ///< every acquire becomes relaxed, every acquire–release becomes release
  missing_release,  ///< every release becomes relaxed, every acquire–release becomes acquire
  one_order,        ///< only the memory order passed to Orders::weaken() is weakened
  blind_wait,       ///< wait() sleeps without checking the value again, so a wake-up can be lost
  mute_notify,      ///< notify does nothing
};

using Where = std::source_location;

/// A memory order in a source file, and a weaker one that could replace it.
struct Weakening {
  std::string_view file;
  std::uint_least32_t line = 0;
  std::memory_order order = std::memory_order_relaxed;
  std::memory_order weaker = std::memory_order_relaxed;

  [[nodiscard]] bool operator==(const Weakening&) const = default;
};

inline void PrintTo(const Weakening& weakening, std::ostream* stream) {
  constexpr std::array kNames = {"relaxed", "consume",         "acquire",
                                 "release", "acquire–release", "sequentially consistent"};
  *stream << weakening.file << ':' << weakening.line << ": " << kNames.at(static_cast<std::size_t>(weakening.order))
          << " weakened to " << kNames.at(static_cast<std::size_t>(weakening.weaker));
}

/// All weakenings that are possible in the code that models have executed so far, and the one that is active. Stored in
/// arrays, because allocations during a schedule would count as the program's.
class Orders {
 public:
  /// \param strongest the strongest order of this operation below sequential consistency.
  static std::memory_order seen(std::memory_order order, std::memory_order strongest, const Where& where) {
    using enum std::memory_order;
    const std::string_view file = where.file_name();
    switch (order) {
      case relaxed:
        return relaxed;
      case acq_rel:
        for (const auto weaker : {acquire, release}) learn({file, where.line(), order, weaker});
        break;
      case seq_cst:
        learn({file, where.line(), order, strongest});
        break;
      default:
        learn({file, where.line(), order, relaxed});
    }
    const bool is_weakened = weakened_.line == where.line() && weakened_.order == order && weakened_.file == file;
    return is_weakened ? weakened_.weaker : order;
  }

  [[nodiscard]] static std::span<const Weakening> weakenings() { return {known_.data(), count_}; }
  static void weaken(const Weakening& weakening) { weakened_ = weakening; }
  static void restore() { weakened_ = {}; }
  static void forget() { count_ = 0; }

 private:
  static void learn(const Weakening& weakening) {
    const auto end = known_.begin() + static_cast<std::ptrdiff_t>(count_);
    if (std::find(known_.begin(), end, weakening) == end) known_.at(count_++) = weakening;
  }

  static inline std::array<Weakening, 64> known_{};
  static inline std::size_t count_ = 0;
  static inline Weakening weakened_{};
};

/// The lines of one source file at which models have accessed an atomic.
class ReachedLines {
 public:
  /// \param source the end of the file's path; empty: no file. It must stay valid until the next call.
  static void watch(std::string_view source) {
    source_ = source;
    lines_.reset();
  }
  static void add(const Where& where) {
    if (!source_.empty() && std::string_view{where.file_name()}.ends_with(source_)) lines_.set(where.line());
  }
  [[nodiscard]] static bool contains(std::size_t line) { return lines_.test(line); }

 private:
  static inline std::string_view source_;
  static inline std::bitset<1024> lines_;
};

template <Plant plant>
std::memory_order planted_order(std::memory_order order, std::memory_order strongest, const Where& where) {
  using enum std::memory_order;
  ReachedLines::add(where);
  if (plant == Plant::one_order) return Orders::seen(order, strongest, where);
  if (plant == Plant::missing_acquire && order == acquire) return relaxed;
  if (plant == Plant::missing_acquire && order == acq_rel) return release;
  if (plant == Plant::missing_release && order == release) return relaxed;
  if (plant == Plant::missing_release && order == acq_rel) return acquire;
  return order;
}

}  // namespace stakemine::model_check
