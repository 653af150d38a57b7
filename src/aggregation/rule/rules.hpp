// SPDX-License-Identifier: Apache-2.0
/// Members of the family Aggregator that handle each coordinate separately. x_i are the rows, w_i their weights, W = Σ
/// w_i, F the hostile weight.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <optional>
#include <string_view>
#include <utility>

namespace stakemine::aggregation {

/// Σ w_i x_i / W, summed in the fixed tree of core/tree_sum.hpp by row index, so that every split of the rows into
/// aligned blocks gives the same bits. A single row can move the result arbitrarily far. O(nd). An entry is infinite if
/// its weighted sum leaves the range of double.
class Mean final : public Aggregator {
 public:
  [[nodiscard]] bool is_weighted_mean() const override { return true; }
  [[nodiscard]] bool works_on_one_update() const override { return true; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

/// Per coordinate, the value at which the cumulative weight passes W/2. If it equals W/2 (within 1e-12 W, since stakes
/// such as 0.1 are not exact), the mean of the two neighbours. Robust against hostile weight below W/2 without knowing
/// F. O(nd). Yin, Chen, Ramchandran and Bartlett 2018, "Byzantine-robust distributed learning: towards optimal
/// statistical rates".
class CoordinateMedian final : public Aggregator {
 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

/// How the weight that a fraction cuts is rounded.
enum class Rounding { floor, none };
[[nodiscard]] std::span<const std::pair<std::string_view, Rounding>> enum_names(Rounding);

/// Per coordinate, the mean after weight C is cut off on each side; a row at the edge is cut in part. C = F or, with a
/// fraction b, C = ⌊b·W⌋ (`floor`: with weights 1 this cuts ⌊b·n⌋ rows, with the product computed in double like
/// published implementations) or C = b·W (`none`). Without a fraction it refuses F ≥ W/2. O(nd). Yin, Chen, Ramchandran
/// and Bartlett 2018, "Byzantine-robust distributed learning: towards optimal statistical rates".
class TrimmedMean final : public Aggregator {
 public:
  struct Options {
    std::optional<double> fraction;  ///< in [0, 0.5)
    Rounding rounding = Rounding::none;
    static const config::ObjectDescription& description();
  };
  explicit TrimmedMean(const Options& options) : options_(options) {}

  [[nodiscard]] double hostile_limit() const override { return options_.fraction ? 1.0 : 0.5; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
  [[nodiscard]] double cut_weight(const Checked& updates) const;

  Options options_;
};

/// Per coordinate, the mean of the weight W − F nearest to the coordinate's median. Of equally distant rows the lowest
/// come first; the last row may count in part. Refuses F ≥ W/2. O(nd). Xie, Koyejo and Gupta 2018, "Generalized
/// Byzantine-tolerant SGD" (there called mean around median).
class ClosestToMedian final : public Aggregator {
 public:
  [[nodiscard]] double hostile_limit() const override { return 0.5; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

}  // namespace stakemine::aggregation
