// SPDX-License-Identifier: Apache-2.0
#include "adversary/strength_search.hpp"

#include "stakemine/config/description.hpp"

#include "core/tree_sum.hpp"

#include <cmath>
#include <limits>

namespace stakemine::adversary {
namespace {

// The distance of the rule's result from the honest mean; minus infinity if the rule refuses.
double damage(const std::optional<std::vector<double>>& result, std::span<const double> mean) {
  if (!result) return -std::numeric_limits<double>::infinity();
  std::vector<double> squares(mean.size());
  for (std::size_t k = 0; k < mean.size(); ++k) {
    const double difference = (*result)[k] - mean[k];
    squares[k] = difference * difference;
  }
  return std::sqrt(tree_sum(squares));
}

}  // namespace

const config::ObjectDescription& StrengthSearch::description() {
  static const auto described =
      config::Description<StrengthSearch>("strength_search", "Searches for the most harmful strength of the attack.")
          .field("evaluations", &StrengthSearch::evaluations, "Number of evaluations of the rule in each round.",
                 {.range = config::between(1, 1e6)})
          .field("start", &StrengthSearch::start, "The first strength.", {.range = config::at_least(0)})
          .field("delta", &StrengthSearch::delta, "The first step. Steps double until one fails.",
                 {.range = config::above(0)})
          .field("ratio", &StrengthSearch::ratio, "Factor by which steps shrink after the first failure.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true, .open_maximum = true}})
          .field(
              "against", &StrengthSearch::against,
              "The rule under attack, like the section aggregation; its byzantine_weight is the number of attackers. "
              "Leave it out in a run, which uses its own rule and attackers.");
  return described;
}

double find_strength(const StrengthSearch& search, const Direction& direction, const HonestView& honest) {
  constexpr double kTolerance = 1e-12;
  double strength = search.start;
  if (honest.empty() || !honest.rule()) return strength;
  std::vector<double> attack(honest.mean().size());
  const auto damage_at = [&](double candidate) {
    direction.at(candidate, attack);
    return damage(honest.rule()(attack), honest.mean());
  };
  double largest = damage_at(strength);
  if (std::isinf(largest)) return strength;
  double delta = search.delta;
  bool is_growing = true;
  for (std::uint32_t evaluation = 1; evaluation < search.evaluations; ++evaluation) {
    const double found = damage_at(strength + delta);
    const bool is_better = found > largest + kTolerance * (1 + largest);
    if (is_better) {
      strength += delta;
      largest = found;
    }
    is_growing = is_growing && is_better;
    delta *= is_growing ? 2 : search.ratio;
  }
  return strength;
}

}  // namespace stakemine::adversary
