// SPDX-License-Identifier: Apache-2.0
/// Applies a miner's attack to an aggregate.
#pragma once

#include "stakemine/adversary/behavior.hpp"

#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Lets the attack change `aggregate`, which it sees as its own update and as the only honest one.
/// \param last_aggregate is that of the round before. \return whether a number has changed.
inline bool forge_aggregate(const adversary::Behavior& attack, adversary::Sender sender,
                            std::span<const double> last_aggregate, std::vector<double>& aggregate) {
  const std::vector<double> honest = aggregate;
  const double weight = 1;
  // Some attacks try out the aggregation rule. No rule follows here, so give them one that returns its input.
  const auto unchanged = [](std::span<const double> sent) {
    return std::optional{std::vector<double>(sent.begin(), sent.end())};
  };
  const ConstMatrix honest_updates{.data = honest.data(), .rows = 1, .columns = honest.size()};
  const std::span<const double> weights{&weight, 1};
  adversary::HonestView view{honest_updates, weights, unchanged};
  view.remember(last_aggregate);
  attack.forge(view, sender, aggregate);
  return aggregate != honest;
}

}  // namespace stakemine::protocol
