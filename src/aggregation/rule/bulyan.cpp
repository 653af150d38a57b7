// SPDX-License-Identifier: Apache-2.0
#include "aggregation/coordinate_kernels.hpp"
#include "aggregation/pair_distances.hpp"
#include "aggregation/rule/distance_rules.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::aggregation {
namespace {

constexpr double kMaximumSteps = 1e10;    // units times pairs of rows; with more, the units become larger
constexpr double kMinimumUnitSteps = 64;  // minimum number of steps for each unit, for small numbers of rows
constexpr double kTolerance = 1e-12;

// Selects one unit of weight after another, always the best by Krum's score among the remaining weight. Rows are
// identified by their index in the list of live rows. Each keeps a running sum over its nearest neighbours, so a unit
// takes O(n). Only rows that may be the best in spite of the rounding of these sums get their exact scores.
class Selection {
 public:
  Selection(const Aggregator::Checked& updates, const PairDistances& distances, double unit)
      : distances_(distances),
        unit_(unit),
        hostile_(updates.hostile_weight),
        remaining_total_(updates.total_weight),
        negligible_(kTolerance * updates.total_weight) {
    for (const std::size_t row : updates.live) remaining_.push_back(updates.weights[row]);
    const std::size_t n = remaining_.size();
    nearest_.resize(n * n);
    sums_.resize(n);
    for (std::size_t row = 0; row < n; ++row) {
      interruption_point();
      const auto order = std::span{nearest_}.subspan(row * n, n);
      std::iota(order.begin(), order.end(), 0U);
      const auto from = distances_.from(row);
      std::ranges::stable_sort(order, {}, [&](std::uint32_t other) { return from[other]; });
    }
  }

  // \return the selected weight of each live row.
  [[nodiscard]] std::vector<double> select(double wanted) {
    std::vector<double> selected(remaining_.size());
    while (wanted > negligible_) {
      interruption_point();
      const std::size_t best = best_remaining();
      // All units of the last remaining row have the same score, so they are taken together. With stakes in their
      // smallest unit, taking them one by one would last hours.
      const double taken = std::min(is_alone(best) ? wanted : std::min(unit_, wanted), remaining_[best]);
      selected[best] += taken;
      const double before = remaining_[best];
      remaining_[best] -= taken;
      if (remaining_[best] <= negligible_) remaining_[best] = 0.0;
      take_from_sums(best, before - remaining_[best]);
      remaining_total_ -= taken;
      wanted -= taken;
    }
    return selected;
  }

 private:
  // Sums of weight and of distance · weight over a row's first `count` neighbours, with bounds of their errors.
  struct RunningSum {
    std::size_t count = 0;
    double weight = 0, score = 0, weight_error = 0, score_error = 0;

    void add(double distance, double change) {
      constexpr double kErrorOfStep = 2 * std::numeric_limits<double>::epsilon();
      if (change == 0.0) return;
      weight += change;
      score += distance * change;
      weight_error += kErrorOfStep * (std::abs(weight) + std::abs(change));
      score_error += kErrorOfStep * (std::abs(score) + std::abs(distance * change));
    }
  };
  struct ScoreRange {
    double lower = 0, upper = 0;
  };

  [[nodiscard]] std::size_t neighbour(std::size_t row, std::size_t place) const {
    return nearest_[row * remaining_.size() + place];
  }
  [[nodiscard]] double wanted_by(std::size_t row) const {
    return std::max(unit_, remaining_total_ - hostile_ - 2 * unit_) - std::max(0.0, remaining_[row] - unit_);
  }

  void take_from_sums(std::size_t taken_row, double weight) {
    for (std::size_t row = 0; row < remaining_.size(); ++row) {
      RunningSum& sum = sums_[row];
      if (row == taken_row || remaining_[row] == 0.0 || sum.count == 0) continue;
      const std::size_t last = neighbour(row, sum.count - 1);
      const double distance = distances_.at(row, taken_row);
      if (std::pair{distance, taken_row} <= std::pair{distances_.at(row, last), last}) sum.add(distance, -weight);
    }
  }

  // Moves the end of the row's sum to the neighbour that counts in part, and returns bounds of score_of().
  [[nodiscard]] ScoreRange bounds_of(std::size_t row) {
    RunningSum& sum = sums_[row];
    const double wanted = wanted_by(row);
    if (wanted <= negligible_) return {};
    const auto weight_of = [&](std::size_t other) { return other == row ? 0.0 : remaining_[other]; };
    while (sum.count > 0 && sum.weight > wanted) {
      const std::size_t other = neighbour(row, --sum.count);
      sum.add(distances_.at(row, other), -weight_of(other));
    }
    double farthest = 0, score = sum.score;
    for (; sum.count < remaining_.size(); ++sum.count, score = sum.score) {
      const std::size_t other = neighbour(row, sum.count);
      if (weight_of(other) == 0.0) continue;
      farthest = distances_.at(row, other);
      if (sum.weight + weight_of(other) > wanted || std::isinf(farthest)) {
        score += farthest * (wanted - sum.weight);
        break;
      }
      sum.add(farthest, weight_of(other));
    }
    if (sum.count == remaining_.size()) farthest = distances_.at(row, neighbour(row, sum.count - 1));
    const double slack = sum.weight_error + 8 * negligible_;  // A weight of this size may count or not.
    if (std::isinf(farthest) && sum.count < remaining_.size() && wanted - sum.weight > slack) return {score, score};
    const double error = sum.score_error + farthest * slack + 8 * kTolerance * std::abs(score);
    return std::isfinite(error) ? ScoreRange{score - error, score + error} : ScoreRange{0, error};
  }

  [[nodiscard]] bool is_alone(std::size_t row) const {
    for (std::size_t other = 0; other < remaining_.size(); ++other)
      if (other != row && remaining_[other] > 0) return false;
    return true;
  }

  [[nodiscard]] std::size_t best_remaining() {
    lower_bounds_.resize(remaining_.size());
    double least_upper = std::numeric_limits<double>::infinity();
    for (std::size_t row = 0; row < remaining_.size(); ++row) {
      if (remaining_[row] == 0.0) continue;
      const ScoreRange bounds = bounds_of(row);
      lower_bounds_[row] = bounds.lower;
      if (bounds.upper < least_upper) least_upper = bounds.upper;
    }
    std::size_t best = remaining_.size();
    double lowest = std::numeric_limits<double>::infinity();
    for (std::size_t row = 0; row < remaining_.size(); ++row) {
      if (remaining_[row] == 0.0 || lower_bounds_[row] > least_upper) continue;
      // A copy of the best row has the same score, and comes later.
      if (best < row && distances_.at(row, best) == 0.0 && remaining_[row] == remaining_[best]) continue;
      const double score = score_of(row);
      sums_[row] = {};  // Its errors may have grown.
      if (best == remaining_.size() || score < lowest) {
        best = row;
        lowest = score;
      }
    }
    return best;
  }

  // Computes the score of one unit of this row. Other units of the same row are neighbours at distance 0.
  [[nodiscard]] double score_of(std::size_t row) const {
    double wanted = wanted_by(row);
    double score = 0;
    for (std::size_t k = 0; k < remaining_.size() && wanted > negligible_; ++k) {
      const std::size_t other = neighbour(row, k);
      if (other == row || remaining_[other] == 0.0) continue;
      score += distances_.at(row, other) * std::min(remaining_[other], wanted);
      wanted -= remaining_[other];
    }
    return score;
  }

  const PairDistances& distances_;
  double unit_;  // the weight that counts as one row
  double hostile_;
  double remaining_total_;
  double negligible_;
  std::vector<double> remaining_;       // weight not yet selected
  std::vector<std::uint32_t> nearest_;  // [n, n] for each row all rows, nearest first
  std::vector<RunningSum> sums_;
  std::vector<double> lower_bounds_;
};

}  // namespace

double Bulyan::tolerated_share(std::uint64_t updates) const {
  const auto rows = static_cast<double>(updates);
  return rows > 3 ? (rows - 3) / (4 * rows) : 0;
}

void Bulyan::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  const double total = updates.total_weight, hostile = updates.hostile_weight;
  const double wanted = total - 2 * hostile;
  const auto rows = static_cast<double>(updates.live.size());
  const double steps = rows > 1 ? std::ceil(wanted) * std::max(rows * rows, kMinimumUnitSteps) : 1;
  // Stakes have far too many units to be selected one by one. The mean weight then counts as one row.
  const double unit = steps > kMaximumSteps ? std::max(1.0, total / rows) : 1;
  // Only whole rows can be hostile. A share of a round with missing updates is seldom a whole number of them.
  const double needed = 4 * std::floor(hostile * (1 + kTolerance)) + 3;
  out.refusal = PairDistances::refusal(updates.live.size());
  if (total * (1 + kTolerance) < needed) {
    out.refusal = fmt::format(
        "byzantine_weight: bulyan needs a total weight of at least 4 F + 3 = {}, but it is {} (the unit is a row of "
        "weight 1)",
        needed, total);
  }
  if (out.refused()) return;

  const PairDistances distances(updates, PairDistances::Precision::double_precision);
  const std::vector<double> taken = Selection{updates, distances, unit}.select(wanted);
  std::vector<double> weights(updates.weights.size());
  std::vector<std::size_t> live;
  for (std::size_t place = 0; place < taken.size(); ++place) {
    if (taken[place] == 0.0) continue;
    weights[updates.live[place]] = taken[place];
    live.push_back(updates.live[place]);
  }
  const Checked selected{.rows = updates.rows,
                         .weights = weights,
                         .live = live,
                         .rejected = {},
                         .total_weight = wanted,
                         .hostile_weight = hostile,
                         .runner = updates.runner,
                         .diagnostics = updates.diagnostics};
  // The share used of a row is the selected share times the share near the median.
  out.used_shares = mean_of_nearest_to_median(selected, wanted - 2 * hostile, out.result);
  for (std::size_t row = 0; row < out.used_shares.size(); ++row)
    if (weights[row] > 0) out.used_shares[row] *= std::min(1.0, weights[row] / updates.weights[row]);
}

}  // namespace stakemine::aggregation
