// SPDX-License-Identifier: Apache-2.0
/// Checks that a source file uses the memory orders that it needs, and none that are stronger.
#pragma once

#include "engine/model_check/model_check.hpp"

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::model_check {

/// The findings of a model about the memory orders of one source file; empty if all orders are necessary.
struct OrderCheck {
  std::vector<Weakening> unnecessary;  ///< no schedule failed with these
  std::vector<std::size_t> unreached;  ///< lines with an order stronger than relaxed that the model never reaches

  [[nodiscard]] bool operator==(const OrderCheck&) const = default;
};

inline void PrintTo(const OrderCheck& orders, std::ostream* stream) {
  for (const Weakening& weakening : orders.unnecessary) {
    PrintTo(weakening, stream);
    *stream << " is not detected\n";
  }
  for (const std::size_t line : orders.unreached) *stream << "line " << line << " is never reached\n";
}

/// Returns whether a line of source uses a memory order other than relaxed.
inline bool has_stronger_order(std::string_view line) {
  constexpr std::string_view kOrder = "memory_order_";
  line = line.substr(0, line.find("//"));
  for (std::size_t at = line.find(kOrder); at != std::string_view::npos; at = line.find(kOrder, at + 1))
    if (!line.substr(at + kOrder.size()).starts_with("relaxed")) return true;
  return false;
}

/// Weakens each memory order that the programs reach in `source`, a path relative to the repository's root, one at a
/// time and by the smallest step. At least one program must then fail. The programs must use
/// RelacyAtomics<Plant::one_order>.
template <class... Suites>
[[nodiscard]] OrderCheck check_orders(const std::string& source, std::uint64_t schedules = usual_schedules()) {
  OrderCheck result;
  Orders::forget();
  Orders::restore();
  ((void)check<Suites>(schedules / 100), ...);
  const std::vector<Weakening> all(Orders::weakenings().begin(), Orders::weakenings().end());
  const auto is_in_source = [&](const Weakening& weakening) { return weakening.file.ends_with(source); };
  for (const Weakening& weakening : all) {
    if (!is_in_source(weakening)) continue;
    Orders::weaken(weakening);
    if (((check<Suites>(schedules).result == rl::test_result_success) && ...)) result.unnecessary.push_back(weakening);
  }
  Orders::restore();

  std::ifstream text(std::string(STAKEMINE_SOURCE_DIR "/") + source);
  std::size_t number = 0;
  for (std::string line; std::getline(text, line);) {
    ++number;
    const auto is_here = [&](const Weakening& weakening) {
      return is_in_source(weakening) && weakening.line == number;
    };
    if (has_stronger_order(line) && std::ranges::none_of(all, is_here)) result.unreached.push_back(number);
  }
  if (number == 0) result.unreached.push_back(0);
  return result;
}

}  // namespace stakemine::model_check
