// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/validator_warnings.hpp"

#include "stakemine/network/full_mesh.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr double kNotableShareOfTime = 0.1;

std::string_view place_of_leader(const ExperimentConfig& config) {
  return config.consensus.make()->ratings() ? "/consensus/quorum/leader" : "/consensus/leader";
}

// Real validators vote as soon as they are ready, so a slow minority delays nothing.
std::string wait_for_slow_validators(const Network& network, const NetworkRun& run) {
  constexpr double kMuchSlower = 4;
  const std::vector<std::uint64_t>& stakes = network.population.validators.stake_units;
  const auto links_bps = std::span{network.population.bandwidth_bps}.last(stakes.size());
  const double slowest_bps = std::ranges::min(links_bps);
  double slow = 0, all = 0;
  for (std::size_t validator = 0; validator < stakes.size(); ++validator) {
    all += static_cast<double>(stakes[validator]);
    if (links_bps[validator] < kMuchSlower * slowest_bps) slow += static_cast<double>(stakes[validator]);
  }
  const double bits_of_one = 8 * run.leaders->extra_bytes / static_cast<double>(stakes.size());
  const double waited_s = std::min(run.leaders->extra_s, bits_of_one / slowest_bps);
  if (3 * slow >= all || waited_s <= kNotableShareOfTime * run.totals["virtual_time_s"].last) return {};
  return fmt::format(
      "votes wait here for the slow links of validators with {:.3g} % of the stake, which a real quorum would leave "
      R"(behind; to simulate that, set {}/vote_after to "quorum")",
      100 * slow / all, place_of_leader(network.config));
}

template <class Model>
bool has_chosen_hub(const ExperimentConfig& config) {
  const auto* const options = config.network.options_as<typename Model::Options>();
  const network::HubConfig usual;
  return options != nullptr &&
         (options->hub.from_hub_bps() != usual.from_hub_bps() || options->hub.to_hub_bps() != usual.to_hub_bps());
}

std::string unused_hub(const ExperimentConfig& config) {
  const bool is_unusual = has_chosen_hub<network::Star>(config) || has_chosen_hub<network::Regions>(config) ||
                          has_chosen_hub<network::Graph>(config) || has_chosen_hub<network::FullMesh>(config);
  // A stored config writes both keys, so the usual bandwidth counts only if the leader's link is left out.
  const bool is_written_alone = is_written(config, "/network/hub/bandwidth") &&
                                !is_written(config, fmt::format("{}/link", place_of_leader(config)));
  if (!is_unusual && !is_written_alone) return {};
  return fmt::format(
      "the bandwidth of /network/hub has no effect on a leader, which uses its own link; give the validators a "
      R"("bandwidth", or set {}/link to "hub")",
      place_of_leader(config));
}

}  // namespace

void add_validator_warnings(const Network& network, const NetworkRun& run, Warnings& warnings) {
  const auto leader = leader_options(network.config);
  if (!leader || !run.leaders) return;
  if (leader->vote_after == consensus::VoteAfter::all)
    add_warning(warnings, "slow_validators", wait_for_slow_validators(network, run));
  if (!run.hub) return;  // The wall clock shares no link.
  if (leader->link == consensus::LeaderLink::own) add_warning(warnings, "unused_setting", unused_hub(network.config));
}

}  // namespace stakemine::experiment
