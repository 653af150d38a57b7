// SPDX-License-Identifier: Apache-2.0
/// Pre-aggregators change the rows before the rule combines them, one after another in the order of the config.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/config/family.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::aggregation {

/// Rows that a step changes.
struct PreparedRows {
  Matrix rows;                      ///< [m, d], finite
  std::vector<double> weights;      ///< [m], ≥ 0
  std::vector<MinerIndex> senders;  ///< [m]; empty after a step that mixes rows
  std::vector<std::size_t> origin;  ///< [m] index of each row among the updates; empty after a step that mixes rows
  std::vector<double> used_shares;  ///< [m] in [0, 1], how much of each row is left; empty after a step that mixes rows
  std::size_t updates = 0;          ///< number of updates, including excluded ones
  double total_weight = 0;          ///< W, > 0
  double hostile_weight = 0;        ///< F, as determined from the updates, or from those that a step has selected
  std::optional<KeyedRandom> random;
  HostileWeight hostile{};                             ///< as in Updates
  std::span<const double> ratings{};                   ///< as in Updates
  std::optional<std::vector<std::size_t>> selected{};  ///< as in Aggregate
  std::uint64_t tie_seed = 0;                          ///< as in Updates
};

/// A step before the rule. Immutable; thread-safe. Rows of weight zero do not influence the other rows.
class PreAggregator {
 public:
  virtual ~PreAggregator() = default;
  [[nodiscard]] static const config::Family<PreAggregator>& family();

  /// Whether the step depends on F.
  [[nodiscard]] virtual bool uses_hostile_weight() const { return false; }
  /// Memory for each ordered pair of updates, if all pairs are compared.
  [[nodiscard]] virtual double bytes_per_pair() const { return 0; }
  /// Whether it selects rows by the ratings of their senders.
  [[nodiscard]] virtual bool uses_ratings() const { return false; }
  /// Whether the rows have no senders afterwards.
  [[nodiscard]] virtual bool mixes_rows() const { return false; }
  /// As Aggregator::works_on_one_update().
  [[nodiscard]] virtual bool works_on_one_update() const { return false; }
  /// Changes the rows in place. \return why this is impossible, in one line that names the field; empty if it
  /// succeeded.
  [[nodiscard]] std::string apply(PreparedRows& rows) const;

 private:
  [[nodiscard]] virtual std::string do_apply(PreparedRows& rows) const = 0;
};

using PreAggregation = std::vector<std::unique_ptr<PreAggregator>>;

/// The finite rows after all steps, or the reason why a step refused. F is determined from the weight of the finite
/// rows before the steps.
struct Prepared {
  PreparedRows rows;
  std::vector<std::size_t> rejected;  ///< as in Aggregate
  std::string refusal;
};
/// Applies the steps to the updates. \throws UserError that names `weights` if a weight is negative or not finite.
[[nodiscard]] Prepared prepare(const PreAggregation& steps, const Updates& updates);

/// Combines the steps and the rule into one rule.
[[nodiscard]] std::unique_ptr<Aggregator> with_steps(PreAggregation steps, std::unique_ptr<Aggregator> rule);

}  // namespace stakemine::aggregation
