// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/chance_faults.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/population.hpp"

#include "network/slowdowns.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

bool has_stragglers(const MinerGroup& group) {
  const auto* const options = group.slowdown.options_as<network::ShareOfRounds::Options>();
  return options != nullptr && options->share > 0 && options->factor > 1 && group.nodes() > 0;
}

bool has_drawn_outages(const config::Choice<network::OutageProcess>& process) {
  return !process.is<network::WindowOutage>() && !process.is<network::TraceOutages>();
}

// A small size of a scaling study may leave a group without a miner.
bool names_only_empty_groups(const network::ChurnConfig& churn, const ExperimentConfig& config) {
  return !churn.groups.empty() && std::ranges::all_of(churn.groups, [&](const std::string& name) {
    const auto group = std::ranges::find(config.miners, name, &MinerGroup::name);
    return group != config.miners.end() && group->nodes() == 0;
  });
}

class WatchedSlowdown final : public network::Slowdown {
 public:
  WatchedSlowdown(std::shared_ptr<const Slowdown> inner, StickyFlag& flag) : inner_(std::move(inner)), flag_(&flag) {}

 private:
  [[nodiscard]] double do_factor(KeyedRandom& random) const override {
    const double drawn = inner_->factor(random);
    if (drawn > 1) flag_->set();
    return drawn;
  }

  std::shared_ptr<const Slowdown> inner_;
  StickyFlag* flag_;
};

}  // namespace

network::FaultStrikes no_strikes(const ExperimentConfig& config) {
  using Flags = std::vector<StickyFlag>;
  return {.churn = Flags(config.faults.churn.size()),
          .cuts = Flags(config.faults.hub_outage.size() + config.faults.partitions.size()),
          .stragglers = Flags(config.miners.size())};
}

void watch_stragglers(const ExperimentConfig& config, protocol::Population& population,
                      network::FaultStrikes& strikes) {
  for (std::size_t group = 0; group < config.miners.size(); ++group)
    if (auto& slowdown = population.groups[group].host.slowdown; has_stragglers(config.miners[group]))
      slowdown = std::make_shared<WatchedSlowdown>(slowdown, strikes.stragglers[group]);
}

std::vector<ChanceFault> chance_faults_of(const ExperimentConfig& config, const network::FaultStrikes& strikes) {
  const network::FaultsConfig& faults = config.faults;
  std::vector<ChanceFault> found;
  const auto add_rate = [&](const char* pointer, const auto& fault, const StickyFlag& flag) {
    if (fault.rate > 0 || !fault.windows.empty()) found.push_back({pointer, flag.is_set()});
  };
  const auto add_cuts = [&](const char* key, const auto& list, std::size_t first) {
    for (std::size_t i = 0; i < list.size(); ++i)
      if (has_drawn_outages(list[i].process))
        found.push_back({fmt::format("/faults/{}/{}", key, i), strikes.cuts[first + i].is_set()});
  };
  add_rate("/faults/loss", faults.loss, strikes.loss);
  add_rate("/faults/duplicates", faults.duplicates, strikes.duplicates);
  add_rate("/faults/reordering", faults.reordering, strikes.reordering);
  add_cuts("hub_outage", faults.hub_outage, 0);
  add_cuts("partitions", faults.partitions, faults.hub_outage.size());
  for (std::size_t i = 0; i < faults.churn.size(); ++i)
    if (has_drawn_outages(faults.churn[i].process) && !names_only_empty_groups(faults.churn[i], config))
      found.push_back({fmt::format("/faults/churn/{}", i), strikes.churn[i].is_set()});
  for (std::size_t i = 0; i < config.miners.size(); ++i)
    if (has_stragglers(config.miners[i]))
      found.push_back({fmt::format("/miners/{}/slowdown", i), strikes.stragglers[i].is_set()});
  return found;
}

bool has_chance_faults(const ExperimentConfig& config) {
  return !chance_faults_of(config, no_strikes(config)).empty();
}

}  // namespace stakemine::experiment
