// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/forgery.hpp"

#include "stakemine/core/digest.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace stakemine::experiment {
namespace {

constexpr std::size_t kSampleUpdates = 16, kSampleNumbers = 2;

// Two groups compute the same update before they forge it if these numbers are equal.
std::vector<double> changes_of_data(const adversary::Behavior& behavior) {
  std::vector<double> changes{behavior.work_share(), behavior.data() == adversary::VisibleData::all_data ? 1.0 : 0.0};
  if (const auto labels = behavior.label_change()) {
    changes.push_back(labels->from.value_or(UINT32_MAX));
    changes.push_back(labels->to.value_or(UINT32_MAX));
  }
  if (const adversary::Trigger* const trigger = behavior.trigger()) {
    changes.insert(changes.end(), {trigger->value, trigger->share, static_cast<double>(trigger->target)});
    changes.insert(changes.end(), trigger->features.begin(), trigger->features.end());
  }
  return changes;
}

// Colluders that pool their own updates see other ones in each group.
std::vector<double> forge_sample(const adversary::Behavior& behavior, std::uint64_t group, MinerIndex miner) {
  KeyedRandom random{behavior.knowledge() == adversary::Knowledge::colluders_updates ? group + 1 : 0,
                     Purpose::sample_forgery};
  std::vector<double> seen(kSampleUpdates * kSampleNumbers), update(kSampleNumbers, 1);
  std::ranges::generate(seen, [&random] { return random.uniform(); });
  const std::vector<double> weights(kSampleUpdates, 1), last_aggregate(kSampleNumbers, -1);
  const auto accept = [](std::span<const double> attack) { return std::vector<double>(attack.begin(), attack.end()); };
  adversary::HonestView view{{seen.data(), kSampleUpdates, kSampleNumbers}, weights, accept};
  view.remember(last_aggregate);
  adversary::Sender sender{miner, 1, {0, Purpose::behavior, miner, 1}};
  behavior.forge(view, sender, update);
  return update;
}

}  // namespace

protocol::Forgery forgery_of(const config::Choice<adversary::Behavior>& choice, std::uint64_t group) {
  constexpr MinerIndex kComparedMiners = 4;
  if (const auto* const sometimes = choice.options_as<adversary::Intermittent::Options>();
      sometimes != nullptr && sometimes->behavior)
    return forgery_of(sometimes->behavior, group);
  if (!choice.info().is_built_in) return {.fingerprint = hash_text(choice.name())};
  const auto behavior = choice.make();
  if (behavior->is_honest()) return {};
  const std::vector<double> update = forge_sample(*behavior, group, 0);
  std::vector<double> traits = changes_of_data(*behavior);
  traits.insert(traits.end(), update.begin(), update.end());
  protocol::Forgery forgery{
      .fingerprint = hash_numbers(traits),
      .is_valid = std::ranges::all_of(update, [](double number) { return std::isfinite(number); })};
  for (MinerIndex miner = 1; miner < kComparedMiners; ++miner)
    forgery.differs_by_miner |= forge_sample(*behavior, group, miner) != update;
  return forgery;
}

}  // namespace stakemine::experiment
