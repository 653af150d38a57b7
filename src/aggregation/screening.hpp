// SPDX-License-Identifier: Apache-2.0
/// Finds the finite rows and their total weight before any step or rule.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <cmath>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace stakemine::aggregation {

struct Screening {
  std::vector<double> weights;        ///< [n]; 0 for excluded rows
  std::vector<std::size_t> live;      ///< indices of the rows with positive weight, ascending
  std::vector<std::size_t> rejected;  ///< indices of the rows with an entry that is not finite, ascending
  double total_weight = 0;            ///< of the live rows
  double hostile_weight = 0;
  std::string refusal;  ///< why nothing can be combined; empty if something can

  [[nodiscard]] Aggregator::Checked checked(const Updates& updates) const {
    return {updates.rows,    weights,           live,           rejected,       total_weight,        hostile_weight,
            updates.senders, updates.round,     updates.random, updates.runner, updates.diagnostics, updates.hostile,
            updates.ratings, updates.parameters, updates.tie_seed};
  }
};

/// \throws UserError that names `weights` if a weight is negative or not finite.
void check_weights(std::span<const double> weights);

/// Whether all entries are finite. There is no early exit, so that the compiler can vectorise the loop.
template <class T>
[[nodiscard]] bool is_finite(std::span<const T> row) {
  unsigned bad = 0;
  for (const T entry : row) bad |= static_cast<unsigned>(!(std::abs(entry) <= std::numeric_limits<T>::max()));
  return bad == 0;
}

/// Screens the updates. O(nd). \throws UserError like check_weights().
[[nodiscard]] Screening screen(const Updates& updates);
/// Does the same if the finite rows are known: is_good [n] is not 0 for them. The weights must have been checked. O(n).
[[nodiscard]] Screening screen(std::span<const double> weights, std::span<const char> is_good,
                               const HostileWeight& hostile);

}  // namespace stakemine::aggregation
