// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/reputations.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/digest.hpp"

#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::protocol {
namespace {

constexpr std::size_t kKnownScores = 1024;

}  // namespace

using config::Description;
using config::ReportError;

std::span<const std::pair<std::string_view, AppliesTo>> enum_names(AppliesTo) {
  static constexpr std::pair<std::string_view, AppliesTo> kNames[] = {{"allocation", AppliesTo::allocation},
                                                                      {"aggregation", AppliesTo::aggregation},
                                                                      {"audit_rate", AppliesTo::audit_rate}};
  return kNames;
}

const config::ObjectDescription& ReputationConfig::description() {
  static const auto described =
      Description<ReputationConfig>("reputations", "Scores of miners, and what they affect.")
          .field("rule", &ReputationConfig::rule, "Computes a score from 0 to 1 from a miner's record of checks.")
          .field("applies_to", &ReputationConfig::applies_to,
                 "allocation: the weights by which shards are allocated. aggregation: the weights of updates in the "
                 "aggregate. audit_rate: miners with a low score are audited more often, the others less; the expected "
                 "number of audits stays the same.")
          .field(
              "floor", &ReputationConfig::floor,
              "Factor for allocation and aggregation if the score is 0; it is 1 for a score of 1. Above 0, so that new "
              "miners get a chance.",
              {.range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .check([](const ReputationConfig& config, const ReportError& report_error) {
            if (config.applies_to.empty())
              report_error("applies_to", "is empty; expected at least one of allocation, aggregation, audit_rate");
            for (const AppliesTo what : config.applies_to)
              if (std::ranges::count(config.applies_to, what) > 1)
                return report_error("applies_to", "has the same value twice; expected each at most once");
          });
  return described;
}

Reputations::Reputations(const ReputationConfig& config, const Population& population)
    : rule_(config.rule.make()),
      applies_to_(config.applies_to),
      floor_(config.floor),
      population_(population),
      records_(population.size()),
      scores_(population.size(), rule_->score({})),
      lost_scores_(population.size(), -1),
      known_(kKnownScores, {.record = {}, .score = rule_->score({})}) {}

// Many miners have equal records, and a quantile of the Beta distribution takes microseconds.
double Reputations::score_of(const incentive::Record& record) {
  KnownScore& known = known_[hash_bytes(std::as_bytes(std::span{&record, 1})) % kKnownScores];
  if (known.record.good != record.good || known.record.bad != record.bad || known.record.streak != record.streak)
    known = {record, rule_->score(record)};
  return known.score;
}

bool Reputations::applies_to(AppliesTo what) const {
  return std::ranges::find(applies_to_, what) != applies_to_.end();
}

void Reputations::observe(std::span<const MinerIndex> passed, std::span<const MinerIndex> failed) {
  const auto take = [&](MinerIndex miner, incentive::Outcome outcome) {
    rule_->observe(records_[miner], outcome);
    scores_[miner] = score_of(records_[miner]);
  };
  constexpr double kNearly = 0.01;  // Some rules approach their highest score, and never reach it.
  for (const MinerIndex miner : passed) {
    take(miner, incentive::Outcome::valid);
    if (scores_[miner] + kNearly >= lost_scores_[miner]) lost_scores_[miner] = -1;
  }
  for (const MinerIndex miner : failed) {
    lost_scores_[miner] = std::max(lost_scores_[miner], scores_[miner]);
    take(miner, incentive::Outcome::invalid);
  }
  new_identities_.clear();
  MinerIndex last = population_.size();
  for (const MinerIndex miner : failed) {
    if (miner == std::exchange(last, miner) || !population_.groups[population_.group[miner]].whitewashes) continue;
    records_[miner] = {};
    scores_[miner] = score_of({});
    lost_scores_[miner] = 0;  // A new identity is not trusted until it has passed a check.
    ++newcomers_;
    new_identities_.push_back(miner);
  }
}

void Reputations::weigh(std::vector<std::uint64_t>& weights) const {
  // Scales small weights up, so that rounding to integers does not matter.
  constexpr double kLargestTotal = 0x1p52;
  double total = 0;
  for (const std::uint64_t weight : weights) total += static_cast<double>(weight);
  const double scale = total > 0 && total < kLargestTotal ? kLargestTotal / total : 1;
  for (MinerIndex miner = 0; miner < weights.size(); ++miner) {
    if (weights[miner] == 0) continue;
    const double weighed = static_cast<double>(weights[miner]) * scale * factor(miner);
    weights[miner] = std::max<std::uint64_t>(1, static_cast<std::uint64_t>(weighed));
  }
}

void Reputations::weigh_draws(std::span<const MinerIndex> miners, std::span<double> draws, double rate) const {
  constexpr double kLeastWeight = 0.02;  // Without it, a miner with a perfect score could cheat for ever.
  if (miners.empty()) return;
  std::vector<double> audit_weights;
  for (const MinerIndex miner : miners) audit_weights.push_back(std::max(kLeastWeight, 1 - scores_[miner]));
  // An update's probability is rate · weight / mean. What would exceed 1 goes to the other updates.
  std::vector<double> sorted = audit_weights;
  std::ranges::sort(sorted);
  double total = tree_sum(audit_weights), count = static_cast<double>(sorted.size());
  for (; sorted.size() > 1 && rate * sorted.back() * count > total; sorted.pop_back()) {
    total -= sorted.back();
    count -= 1 / rate;
  }
  const double mean = total / count;
  constexpr double kLargestDraw = 1 - std::numeric_limits<double>::epsilon() / 2;
  for (std::size_t i = 0; i < draws.size(); ++i) draws[i] = std::min(kLargestDraw, draws[i] * mean / audit_weights[i]);
}

}  // namespace stakemine::protocol
