// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "aggregation/krum_scores.hpp"
#include "aggregation/row_kernels.hpp"
#include "aggregation/rule/distance_rules.hpp"

#include <fmt/core.h>

namespace stakemine::aggregation {

const config::ObjectDescription& MultiKrum::Options::description() {
  static const auto described =
      config::Description<Options>("multi_krum", "Averages the updates that are closest to their nearest neighbours.")
          .field("select", &Options::select,
                 "Total weight of the updates to average (with weights 1: their number). Default: the weight that is "
                 "not hostile.",
                 {.range = config::above(0)})
          .field("form", &Options::form, "Neighbours that determine an update's score, as for krum.");
  return described;
}

void MultiKrum::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  out.refusal = PairDistances::refusal(updates.live.size());
  const double select = options_.select.value_or(updates.total_weight - updates.hostile_weight);
  if (select > updates.total_weight)
    out.refusal = fmt::format("select: must be at most the total weight {}, but is {}", updates.total_weight, select);
  if (out.refused()) return;
  std::vector<double> weights(updates.weights.size());
  for (const Taken& taken : KrumScores{updates, options_.form}.best(select)) weights[taken.row] = taken.weight;
  weighted_mean(updates.rows, weights, out.result, updates.runner);
  out.used_shares = shares_taken(updates, weights);
}

}  // namespace stakemine::aggregation
