// SPDX-License-Identifier: Apache-2.0
#include "stakemine/adversary/behavior.hpp"

#include "stakemine/core/assert.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "config/member_calls.hpp"
#include "core/tree_sum.hpp"

#include <utility>

namespace stakemine::adversary {

HonestView::HonestView(ConstMatrix updates, std::span<const double> weights, RuleFunction rule)
    : updates_(updates), weights_(weights), rule_(std::move(rule)) {
  STAKEMINE_ASSERT(updates.rows == weights.size(), "one weight for each update");
  const double total = tree_sum(weights);
  STAKEMINE_ASSERT(total >= 0.0, "weights are ≥ 0");
  if (total == 0.0) return;
  mean_.resize(updates.columns);
  tree_sum(updates.rows, mean_, [&](std::size_t index, std::span<double> sum) {
    const double weight = weights[index];
    if (weight == 0.0) return;
    const auto row = updates.row(index);
    for (std::size_t column = 0; column < sum.size(); ++column) sum[column] += weight * row[column];
  });
  for (double& entry : mean_) entry /= total;
}

std::string_view describe_knowledge(Knowledge knowledge) {
  switch (knowledge) {
    case Knowledge::own_update:
      return "own data";
    case Knowledge::colluders_updates:
      return "own data, pooled";
    case Knowledge::honest_updates:
      return "all honest updates";
    case Knowledge::honest_updates_and_rule:
      return "all honest updates and the rule";
  }
  STAKEMINE_ASSERT(false, "every knowledge has words");
}

std::span<const std::pair<std::string_view, VisibleUpdates>> enum_names(VisibleUpdates) {
  static constexpr std::pair<std::string_view, VisibleUpdates> kNames[] = {
      {"own_data", VisibleUpdates::own_data}, {"honest_updates", VisibleUpdates::honest_updates}};
  return kNames;
}

std::span<const std::pair<std::string_view, VisibleData>> enum_names(VisibleData) {
  static constexpr std::pair<std::string_view, VisibleData> kNames[] = {{"own_data", VisibleData::own_data},
                                                                        {"all_data", VisibleData::all_data}};
  return kNames;
}

void Behavior::forge(const HonestView& honest, Sender& sender, std::span<double> update) const {
  STAKEMINE_ASSERT(honest.empty() || honest.mean().size() == update.size(), "updates of one length");
  config::call_member(*this, [&] { do_forge(honest, sender, update); });
}

const config::Family<Behavior>& Behavior::family() {
  using config::member;
  static const config::Family<Behavior> all{
      "behavior",
      "The update that a miner sends instead of the one that it computed. Many attacks are computed from the honest "
      "updates x_i, whose aggregation weights w_i add up to W. The honest mean is m = Σ w_i x_i / W. If there is no "
      "honest update, m is the miner's own update.",
      {
          member<Honest, Behavior>("honest", "Sends the update that it computed. Effect: It does no harm.", "—"),
          member<SignFlip, Behavior>("sign_flip",
                                     "Sends minus the honest mean, scaled. The update is −`scale` · m. Effect: It "
                                     "defeats the mean. Any robust rule stops it.",
                                     "Allen-Zhu et al. 2021, arXiv:2012.14368"),
          member<InnerProduct, Behavior>(
              "inner_product",
              "Sends minus the honest mean; a small scale looks honest. The update is −`scale` · m. Effect: A small "
              "scale defeats `krum`, and a large scale defeats the mean.",
              "Xie, Koyejo and Gupta 2020, arXiv:1903.03936"),
          member<SmallDeviation, Behavior>(
              "small_deviation",
              "Sends the honest mean plus a few standard deviations. The update is m + `scale` · s, where s² = Σ w_i "
              "(x_i − m)² / (W − 1) in each coordinate. Effect: It defeats medians, trimming and `krum`, because the "
              "forged update is nearer to m than many honest updates. Steps before the rule (`pre`) weaken the attack. "
              "It has no effect on `softmax_regression` with two classes, because it shifts the scores of both classes "
              "equally; the run warns about this.",
              "Baruch, Baruch and Goldberg 2019, arXiv:1902.06156"),
          member<OptimalInnerProduct, Behavior>(
              "optimal_inner_product",
              "inner_product with the strength that harms the rule most. To find that strength, the attacker runs the "
              "aggregation rule `evaluations` times in each round. The rule gets all updates, including those of other "
              "attackers. Effect: It moves the aggregate as far from m as the search can.",
              "Shejwalkar and Houmansadr 2021; Allouah et al. 2023"),
          member<OptimalSmallDeviation, Behavior>(
              "optimal_small_deviation",
              "small_deviation with the strength that harms the rule most. It searches as `optimal_inner_product` "
              "does. Effect: It moves the aggregate as far from m as the search can.",
              "Shejwalkar and Houmansadr 2021; Allouah et al. 2023"),
          member<Mimic, Behavior>("mimic",
                                  "Sends a copy of one honest miner's update. This is always the same miner's update "
                                  "if all miners take part. Effect: It gives one miner's data too much weight. No rule "
                                  "detects it, but the steps `bucketing` and `nearest_neighbor_mixing` help.",
                                  "Karimireddy et al. 2022, arXiv:2006.09365"),
          member<GaussianNoise, Behavior>("gaussian_noise",
                                          "Sends normal noise. The original paper uses a `sigma` of 200. Effect: It "
                                          "defeats the mean. Any robust rule stops it.",
                                          "Blanchard et al. 2017, arXiv:1703.02757"),
          member<Infinite, Behavior>("infinite", "Sends infinities. Effect: The update is always excluded.", "—"),
          member<LabelFlip, Behavior>("label_flip",
                                      "Computes its update from false labels. With C classes, the label y becomes C − "
                                      "1 − y, or the class `from` becomes the class `to`. Effect: It weakens the mean "
                                      "a little. Medians and trimming stop it if the miners hold similar data.",
                                      "Biggio et al. 2012; Tolpegin et al. 2020, arXiv:2007.08432"),
          member<ModelReplacement, Behavior>("model_replacement",
                                             "Sends its own update, scaled up to dominate the others. Effect: It "
                                             "defeats the mean. Clipping and robust rules stop it.",
                                             "Bagdasaryan et al. 2020, arXiv:1807.00459"),
          member<Backdoor, Behavior>(
              "backdoor",
              "Trains the model to predict one class for all rows with a pattern. The pattern, or trigger, is a fixed "
              "value in some features. The attacker trains on rows with the trigger and a false label, and multiplies "
              "its update by `scale`. Effect: The model assigns rows with the trigger to the attacker's class. "
              "Clipping and medians limit it.",
              "Gu et al. 2017, arXiv:1708.06733; Bagdasaryan et al. 2020, arXiv:1807.00459"),
          member<FreeRider, Behavior>("free_rider",
                                      "Does no work: sends zeros, the last round's aggregate or noise. Effect: It is "
                                      "paid without work. Verification or validators detect it.",
                                      "Lin, Du and Liu 2019, arXiv:1911.12560"),
          member<Lazy, Behavior>(
              "lazy",
              "Uses only a share of its data, but claims to have used all. Effect: It is paid in full for part of the "
              "work, and accuracy hardly changes. Verification or validators detect it.",
              "Lin, Du and Liu 2019, arXiv:1911.12560"),
          member<Copier, Behavior>("copier",
                                   "Does no work: sends a copy of an honest miner's update. That miner is drawn anew "
                                   "in each round. Effect: It is paid without work. No aggregation rule detects it.",
                                   "Lin, Du and Liu 2019, arXiv:1911.12560"),
          member<Intermittent, Behavior>(
              "intermittent",
              "Is honest at first or in some rounds, otherwise not. It stays honest for `after_rounds` rounds, and "
              "until it has passed `after_checks` checks in a row. After that, it attacks in a `share` of the rounds. "
              "Effect: It defeats rules that trust a miner with a good record. The attacker does not know which "
              "updates will be checked.",
              "on-off attacks: Sun, Han, Yu and Liu 2006"),
      }};
  return all;
}

}  // namespace stakemine::adversary
