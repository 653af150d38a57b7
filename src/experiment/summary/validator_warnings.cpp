// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/validator_warnings.hpp"

#include "stakemine/network/full_mesh.hpp"
#include "stakemine/network/graph.hpp"
#include "stakemine/network/regions.hpp"
#include "stakemine/network/star.hpp"

#include "experiment/config/leaders.hpp"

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

// The time that the hub's traffic would need on the links of the validators, if they lead in proportion to their stake.
double time_on_own_links_s(const protocol::Population& population, const network::HubTraffic& hub) {
  const std::vector<std::uint64_t>& stakes = population.validators.stake_units;
  const std::vector<double>& upload_bps =
      population.upload_bps.empty() ? population.bandwidth_bps : population.upload_bps;
  double weighted_s = 0, all = 0;
  for (std::size_t validator = 0; validator < stakes.size(); ++validator) {
    const std::size_t node = population.size() + validator;
    const auto stake = static_cast<double>(stakes[validator]);
    weighted_s += stake * 8 * (hub.received_bytes / population.bandwidth_bps[node] + hub.sent_bytes / upload_bps[node]);
    all += stake;
  }
  return all > 0 ? weighted_s / all : 0;
}

std::string leaders_exceed_own_links(const Network& network, const NetworkRun& run) {
  const double time_s = run.totals["virtual_time_s"].last;
  const double needed_s = time_on_own_links_s(network.population, *run.hub);
  const double spent_s = std::max(run.hub->busy_to_nodes_s + run.hub->busy_to_hub_s,
                                  run.totals["last_transfer_s"].sum.value() + run.leaders->extra_s);
  if (needed_s - spent_s <= kNotableShareOfTime * time_s) return {};
  return fmt::format(
      "leaders use the link of /network/hub here, but their own links would need {:.4g} s for the traffic of this run "
      R"(of {:.4g} s; to simulate that, set {}/link to "own")",
      needed_s, time_s, place_of_leader(network.config));
}

// Only a run with a trusted coordinator can tell how long the miners' messages would take on the hub's link.
std::string cost_without_own_links(const NetworkRun& run) {
  const double time_s = run.totals["virtual_time_s"].last;
  const double all_bytes = run.hub->sent_bytes + run.hub->received_bytes;
  if (all_bytes <= run.leaders->extra_bytes) return {};
  const double busy_s =
      (run.hub->busy_to_nodes_s + run.hub->busy_to_hub_s) * (1 - run.leaders->extra_bytes / all_bytes);
  if (busy_s <= kNotableShareOfTime * time_s) return {};
  return fmt::format(
      "the miners' messages and the votes need about {:.4g} s on the leaders' own links, which the cost of leaders "
      "leaves out; for the whole cost, compare with a run without leaders",
      busy_s);
}

template <class Model>
bool has_chosen_hub(const ExperimentConfig& config) {
  const auto* const options = config.network.options_as<typename Model::Options>();
  const network::HubConfig usual;
  return options != nullptr &&
         (options->hub.from_hub_bps() != usual.from_hub_bps() || options->hub.to_hub_bps() != usual.to_hub_bps());
}

std::string unused_hub(const ExperimentConfig& config) {
  if (!has_chosen_hub<network::Star>(config) && !has_chosen_hub<network::Regions>(config) &&
      !has_chosen_hub<network::Graph>(config) && !has_chosen_hub<network::FullMesh>(config))
    return {};
  return fmt::format(R"(the bandwidth of /network/hub has no effect, because {}/link is "own")",
                     place_of_leader(config));
}

}  // namespace

void add_validator_warnings(const Network& network, const NetworkRun& run, Warnings& warnings) {
  const auto leader = leader_options(network.config);
  if (!leader || !run.leaders) return;
  if (leader->vote_after == consensus::VoteAfter::all)
    add_warning(warnings, "slow_validators", wait_for_slow_validators(network, run));
  if (!run.hub) return;  // The wall clock shares no link.
  if (leader->link == consensus::LeaderLink::hub) {
    add_warning(warnings, "leader_link", leaders_exceed_own_links(network, run));
    return;
  }
  add_warning(warnings, "leader_link_cost", cost_without_own_links(run));
  add_warning(warnings, "unused_setting", unused_hub(network.config));
}

}  // namespace stakemine::experiment
