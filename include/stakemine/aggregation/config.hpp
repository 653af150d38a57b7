// SPDX-License-Identifier: Apache-2.0
/// The config section "aggregation": `{"type": "trimmed_mean", "byzantine_share": 0.2, "weighting": "samples"}`, or the
/// bare name of a rule. `calc aggregate` requests contain the same section.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/aggregation/pre_aggregator.hpp"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::aggregation {

/// What determines the aggregation weight of an update.
enum class WeightSource {
  samples,  ///< number of rows of data; the mean of honest updates is then the full-batch gradient
  stake,
  equal,
};
[[nodiscard]] std::span<const std::pair<std::string_view, WeightSource>> enum_names(WeightSource);

struct AggregationConfig {
  config::Choice<Aggregator> rule = Aggregator::family().choose("mean");
  std::optional<double> byzantine_weight;  ///< ≥ 0, in the unit of the weights
  std::optional<double> byzantine_share;   ///< in [0, 1), below the rule's hostile_limit(); excludes byzantine_weight
  std::vector<config::Choice<PreAggregator>> pre;  ///< in this order
  std::optional<WeightSource> weighting;           ///< absent: samples

  /// Not a field of the document: whether assume_hostile_share() has set byzantine_share.
  bool share_is_assumed = false;
  /// Not a field: the value that reading has given to `weighting`, if the config has none.
  std::optional<WeightSource> assumed_weighting{};

  static const config::ObjectDescription& description();

  /// The hostile weight according to the two byzantine fields; zero if both are absent.
  [[nodiscard]] HostileWeight hostile() const { return {byzantine_weight.value_or(0), byzantine_share.value_or(0)}; }
  /// Completes the config of a run: sets byzantine_share to 20 %, or to what the rule tolerates if that is less, if the
  /// rule or a step uses it and neither byzantine field is given. Without it, these rules would be the mean. \param
  /// updates expected number of updates in a round.
  void assume_hostile_share(std::uint64_t updates);
  /// Memory in which the rule or a step compares all pairs of so many updates; 0 for more than they accept.
  [[nodiscard]] double pair_bytes(double updates) const;
  [[nodiscard]] PreAggregation make_steps() const;
  /// Creates the steps and the rule, combined into one rule.
  [[nodiscard]] std::unique_ptr<Aggregator> make() const;
};

}  // namespace stakemine::aggregation
