// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/starts.hpp"

#include <cmath>
#include <set>

namespace stakemine::study {

std::vector<ScaleDesign> starts_of(Designs& designs) {
  const ScaleDesign written{designs.evaluator().largest()};
  SettingMenu& menu = *designs.menu(written.nodes);
  std::vector<ScaleDesign> all{written, menu.with_defaults(written)};
  if (designs.evaluator().study().base().task.make()->miners_hold_data())
    if (const auto sharded = menu.with(all.back(), {{"shards", "20 per miner"}, {"rounding", "D'Hondt"}}))
      all.push_back(menu.with_defaults(*sharded));
  std::set<std::string> known;
  std::erase_if(all, [&](const ScaleDesign& start) { return !known.insert(menu.apply(start).text).second; });
  return all;
}

double price_of_start(const ScaleDesign& start) {
  return start.values.empty() ? 1 : std::pow(kPriceOfStep, 1.25);
}

}  // namespace stakemine::study
