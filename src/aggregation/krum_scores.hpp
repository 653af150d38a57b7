// SPDX-License-Identifier: Apache-2.0
/// Scores rows by the distances to their nearest neighbours, and selects the rows with the lowest scores.
#pragma once

#include "aggregation/pair_distances.hpp"
#include "aggregation/rule/distance_rules.hpp"

#include <cstddef>
#include <utility>
#include <vector>

namespace stakemine::aggregation {

/// A row and how much of its weight is used.
struct Taken {
  std::size_t row = 0;
  double weight = 0;
};

/// Krum's scores in either form. Scores are first computed from distances in the rows' own precision. Scores so near
/// the selection's boundary that rounding could change the result are computed again in double precision.
class KrumScores {
 public:
  KrumScores(const Aggregator::Checked& updates, KrumForm form);

  /// The rows with the lowest scores, up to the given weight; the last row may count in part. Of equal scores the
  /// lowest row comes first. \param weight above 0.
  [[nodiscard]] std::vector<Taken> best(double weight) const;

 private:
  using Neighbours = std::vector<std::pair<double, double>>;  // squared distance, weight
  // The weight that the neighbours of this row must have, without the row itself.
  [[nodiscard]] double neighbour_weight(std::size_t place) const;
  [[nodiscard]] double approximate_score(std::size_t place, Neighbours& scratch) const;
  [[nodiscard]] double exact_score(std::size_t place) const;

  const Aggregator::Checked& updates_;
  KrumForm form_;
  PairDistances distances_;
  std::vector<double> scores_;  // by index in the live rows
};

}  // namespace stakemine::aggregation
