// SPDX-License-Identifier: Apache-2.0
/// Members of the family Aggregator that move a point iteratively. x_i are the rows, w_i their weights, W = Σ w_i. They
/// do not use the hostile weight F.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::aggregation {

/// The starting point of the iterations.
enum class Start { zero };
[[nodiscard]] std::span<const std::pair<std::string_view, Start>> enum_names(Start);

/// The point y that minimises Σ w_i ‖x_i − y‖, exact within 1e-10 of the rows' distances. If all rows are on one line
/// and an interval of points is optimal (weights are equal on both sides within 1e-12 W), it is the middle of that
/// interval. Robust against hostile weight below W/2. It takes Weiszfeld's steps from the coordinate medians, and
/// Newton's steps where those are slow. A row is the result exactly if it satisfies the condition of Vardi and Zhang
/// 2000, "The multivariate L1-median and associated data depth". O(nd) for each of about ten iterations. Robust
/// aggregation: Pillutla, Kakade and Harchaoui 2019.
///
/// With `smoothing` ν (default 0.1) or `iterations` T (default 3), it takes T steps y ← Σ b_i x_i / Σ b_i with b_i =
/// w_i / max(ν, ‖x_i − y‖) from 0, like published implementations.
class GeometricMedian final : public Aggregator {
 public:
  struct Options {
    std::optional<double> smoothing{};          ///< > 0
    std::optional<std::uint32_t> iterations{};  ///< ≥ 1
    Start start = Start::zero;
    static const config::ObjectDescription& description();
  };
  explicit GeometricMedian(const Options& options) : options_(options) {}

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;

  Options options_;
};

/// Repeats v ← v + Σ w_i (x_i − v) · min(1, radius / ‖x_i − v‖) / W for `iterations` steps. It starts from `center` or,
/// if that is absent, from its own last result, which it stores in its Memory (0 in the first round). A row moves the
/// result by at most radius · w_i / W in each step. O(nd) for each step. Refuses a centre whose length differs from the
/// rows'. Karimireddy, He and Jaggi 2021, "Learning from history for Byzantine robust optimization".
class CenteredClipping final : public Aggregator {
 public:
  struct Options {
    double radius = 10;            ///< > 0
    std::uint32_t iterations = 1;  ///< ≥ 1
    std::optional<std::vector<double>> center{};
    static const config::ObjectDescription& description();
  };
  explicit CenteredClipping(const Options& options) : options_(options) {}
  [[nodiscard]] bool has_memory() const override { return !options_.center; }
  [[nodiscard]] bool works_on_one_update() const override { return true; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;

  Options options_;
};

}  // namespace stakemine::aggregation
