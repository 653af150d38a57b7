// SPDX-License-Identifier: Apache-2.0
/// Applies a miner's attack to an aggregate.
#pragma once

#include "stakemine/adversary/behavior.hpp"

#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// The attack sees the aggregate as its own update and as the only honest one. \return whether a number has changed.
inline bool forge_aggregate(const adversary::Behavior& attack, adversary::Sender sender,
                            std::span<const double> last_aggregate, std::vector<double>& aggregate) {
  const std::vector<double> honest = aggregate;
  const double weight = 1;
  // No aggregation rule follows, so an attack that tries the rule gets back what it has sent.
  const auto unchanged = [](std::span<const double> sent) {
    return std::optional{std::vector<double>(sent.begin(), sent.end())};
  };
  adversary::HonestView view{{honest.data(), 1, honest.size()}, {&weight, 1}, unchanged};
  view.remember(last_aggregate);
  attack.forge(view, sender, aggregate);
  return aggregate != honest;
}

}  // namespace stakemine::protocol
