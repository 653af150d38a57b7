// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/protect_aggregate.hpp"

#include "core/tree_sum.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

const MetricId kEpsilon{"epsilon"};

// The total weight of the updates that the aggregate contains.
double weight_of_aggregate(const RoundState& round) {
  std::vector<double> weights = round.plan.weight;
  for (const std::size_t update : round.aggregate.rejected) weights[update] = 0;
  return tree_sum(weights);
}

}  // namespace

std::optional<Request> ProtectAggregate::begin(RoundState& round, engine::Context&) {
  privacy_.read_weights();
  if (round.refusal.empty()) {  // A round that was given up has no sum.
    if (privacy_.config().noise_by == privacy::NoiseBy::coordinator) {
      add_noise(round);
    } else if (!round.aggregate.result.empty() && parts_.aggregator.rule().is_weighted_mean()) {
      if (const auto expected = privacy_.expected_weight(round.number)) hide_participants(round, *expected);
    }
    privacy_.releases().end_publication();
  }
  round.record.metrics.set(kEpsilon, privacy_.epsilon());
  return std::nullopt;
}

void ProtectAggregate::hide_participants(RoundState& round, double expected_weight) const {
  const double factor = weight_of_aggregate(round) / expected_weight;
  for (double& number : round.aggregate.result) number *= factor;
}

void ProtectAggregate::add_noise(RoundState& round) const {
  KeyedRandom random = privacy_.releases().make_sum(round.plan.miner).of_coordinator();
  std::vector<double>& result = round.aggregate.result;
  const auto expected = privacy_.expected_weight(round.number);
  if (result.empty()) {
    if (!expected) return;
    // If nobody was drawn, the sum is 0. It is published like any other, since omitting it would reveal that.
    result.assign(parts_.workload.update_size(), 0.0);
    round.aggregate.refusal.clear();
    round.record.metrics.set(kUpdated, 1);
  } else if (expected) {
    hide_participants(round, *expected);
  }
  const double deviation = privacy_.noise() / expected.value_or(weight_of_aggregate(round));
  for (double& number : result) number += deviation * random.normal();
}

void ProtectAggregate::report(const RoundState&, RunOutcome& outcome) const {
  outcome.privacy = privacy_.outcome();
}

}  // namespace stakemine::protocol
