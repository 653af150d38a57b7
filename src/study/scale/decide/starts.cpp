// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/starts.hpp"

#include "stakemine/core/assert.hpp"

#include <cmath>
#include <set>

namespace stakemine::study {

std::vector<ScaleDesign> starts_of(Screening& screening) {
  const ScaleDesign written{screening.largest()};
  SettingMenu* const menu = screening.menu(written.nodes);
  STAKEMINE_ASSERT(menu != nullptr, "the largest size has a result");
  const ScaleDesign defaults = menu->with_defaults(written);
  std::vector<ScaleDesign> starts{written, defaults};
  // If the miners hold the data, the job has no shards. Add a start that divides it into some.
  if (screening.study().base().task.make()->miners_hold_data()) {
    const std::optional<ScaleDesign> sharded =
        menu->with(defaults, {{Setting::shards, kManyShards}, {Setting::rounding, "D'Hondt"}});
    if (sharded) starts.push_back(menu->with_defaults(*sharded));
  }

  // Drop the starts that give the same config as an earlier one.
  std::vector<ScaleDesign> distinct;
  std::set<std::string> known_configs;
  for (const ScaleDesign& start : starts) {
    const bool is_new = known_configs.insert(menu->apply(start).text).second;
    if (is_new) distinct.push_back(start);
  }
  return distinct;
}

double required_gain_of_start(const ScaleDesign& start) {
  constexpr double kChangesOfOtherStart = 1.25;  // a little more than one, so that it loses the tie
  const bool is_written = start.values.empty();
  return is_written ? 1 : std::pow(kGainPerChange, kChangesOfOtherStart);
}

}  // namespace stakemine::study
