// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/leaders.hpp"

#include "experiment/config/refusals.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace stakemine::experiment {

void check_leaders(const ExperimentConfig& config, config::Reader& reader) {
  constexpr std::string_view kNeedsLeaders =
      R"(has no effect without leaders; add "leader" to the votes in /consensus, or remove it)";
  const bool has_leaders = leader_options(config).has_value();
  if (const auto& slashing = config.incentives.slashing; slashing && slashing->forgery > 0.0 && !has_leaders)
    refuse(reader, "/incentives/slashing/forgery", kNeedsLeaders);
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const std::optional<AsLeaderConfig>& conduct = config.validators[index].as_leader;
    if (!conduct) continue;
    const std::string place = fmt::format("/validators/{}/as_leader", index);
    if (!has_leaders) refuse(reader, place, kNeedsLeaders);
    for (const std::string& name : conduct->censors)
      if (!config.miners.empty() && std::ranges::count(config.miners, name, &MinerGroup::name) == 0)
        refuse(reader, place + "/censors",
               fmt::format(R"(no group of miners has the name "{}"; expected one such as "{}")", name,
                           config.miners.front().name));
  }
}

}  // namespace stakemine::experiment
