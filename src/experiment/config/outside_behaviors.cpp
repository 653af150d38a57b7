// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/outside_behaviors.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace stakemine::experiment {

OutsideBehaviors::OutsideBehaviors(std::vector<MinerGroup>& groups) {
  const auto& family = adversary::Behavior::family();
  for (std::size_t group = 0; group < groups.size(); ++group)
    if (family.index_of(groups[group].behavior.name()) == family.size())
      of_group_[group] = std::exchange(groups[group].behavior, family.choose("honest"));
}

void OutsideBehaviors::put_back(const std::vector<config::Override>& edits, std::vector<MinerGroup>& groups) const {
  for (const auto& [group, behavior] : of_group_) {
    const std::vector<std::string> place{"miners", std::to_string(group), "behavior"};
    const auto replaces_it = [&](const config::Override& edit) {
      return edit.path.size() <= place.size() && std::equal(edit.path.begin(), edit.path.end(), place.begin());
    };
    if (group < groups.size() && std::ranges::none_of(edits, replaces_it)) groups[group].behavior = behavior;
  }
}

}  // namespace stakemine::experiment
