// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/input_files.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/units.hpp"

#include "aggregation/pre/pre_aggregators.hpp"
#include "engine/workers.hpp"
#include "experiment/config/check_workload.hpp"
#include "experiment/config/conflicts.hpp"
#include "experiment/config/defaults.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/config/stop_condition.hpp"
#include "experiment/config/weight_source.hpp"
#include "experiment/joining/joining_run.hpp"
#include "experiment/resources/compared_updates.hpp"
#include "experiment/resources/feature_memory.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/network_parts.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/own_work_run.hpp"
#include "experiment/run/population.hpp"
#include "experiment/run/streaming.hpp"
#include "experiment/run/tree_run.hpp"
#include "experiment/run/wall_run.hpp"
#include "experiment/setup/carried_privacy.hpp"
#include "experiment/setup/common_grid.hpp"
#include "experiment/setup/coordinator_machine.hpp"
#include "experiment/setup/steering.hpp"
#include "experiment/setup/tcp_pauses.hpp"
#include "experiment/summary/long_shards.hpp"
#include "experiment/summary/places.hpp"
#include "network/changing_hub.hpp"
#include "network/rings/region_hops.hpp"
#include "protocol/protocol_run.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A deadline shorter than the minimum latency could never be met.
void check_deadline(const ExperimentConfig& config, std::string_view field, std::optional<double> deadline_s,
                    const network::Network& links) {
  if (!deadline_s || duration_from_seconds(*deadline_s) >= links.lookahead()) return;
  throw UserError(fmt::format("{}: {}: {} is below the minimum latency of the network; expected at least {}",
                              config.file, field, config::format_quantity(*deadline_s, config::Dimension::duration),
                              config::format_quantity(seconds(links.lookahead()), config::Dimension::duration)));
}

std::unique_ptr<network::Network> build_links_with(const network::HubConfig* hub, const Network& network,
                                                   const network::TcpConnections& tcp) {
  const protocol::Population& population = network.population;
  network::LinkColumns links{.latency_s = population.latency_s,
                             .bandwidth_bps = population.bandwidth_bps,
                             .upload_bps = population.upload_bps,
                             .seed = network.config.seed,
                             .tcp = tcp,
                             .hub = hub};
  if (network.model->places().empty()) return network.model->build(links);
  const NodeColumns nodes{population};
  links.group = nodes.group;
  links.groups = nodes.names;
  links.listed_place = nodes.places;
  return network.model->build(links);
}

std::unique_ptr<network::Network> build_links(const Network& network, const network::TcpConnections& tcp) {
  if (!leaders_use_own_links(network.config)) return build_links_with(nullptr, network, tcp);
  return std::make_unique<network::ChangingHub>(
      static_cast<std::uint32_t>(network.population.latency_s.size()),
      [&network, tcp](const network::HubConfig* hub) { return build_links_with(hub, network, tcp); });
}

std::optional<network::RegionHops> region_hops_of(const Network& network) {
  const auto* const regions = network.config.network.options_as<network::Regions::Options>();
  if (regions == nullptr || !network.config.exchange.is_direct()) return std::nullopt;
  return network::RegionHops{*regions, places_of_nodes(network)};
}

std::optional<config::Condition> end_of(const ExperimentConfig& config, const SimulateOptions& options) {
  if (!options.last_round) return stop_condition(config);
  return config::Condition{.figure = "round", .limit = static_cast<double>(*options.last_round)};
}

// A step before "best_rated" may need all updates.
std::optional<std::uint64_t> best_rated_count(const aggregation::AggregationConfig& aggregation) {
  if (aggregation.pre.empty()) return std::nullopt;
  const auto* const options = aggregation.pre.front().options_as<aggregation::BestRated::Options>();
  if (options == nullptr) return std::nullopt;
  return options->count;
}

}  // namespace

Network build_network(const ExperimentConfig& config, std::shared_ptr<tasks::Task> task) {
  Network network{.config = config,
                  .model = nullptr,
                  .population = {},
                  .weights = {},
                  .stake_weighting = config.allocation_or_default().weighting.make(),
                  .apportionment = config.allocation_or_default().rule.make(),
                  .reward = config.incentives.reward.make(),
                  .task = std::move(task)};
  network.model = config.network.make();
  network.population = build_population(config, network.model->link());
  network.weights.resize(network.population.size());
  const protocol::Population& miners = network.population;
  network.stake_weighting->weigh_miners({miners.stake.units, miners.refused, miners.capacity, miners.stake.decimals},
                                        network.weights);
  if (const auto& refused = network.population.refused;
      !refused.empty() && std::ranges::find(refused, 0) == refused.end())
    throw UserError(
        fmt::format("{}: /identity: no miner has enough stake for these rules; lower \"registration_cost\" or "
                    "\"minimum_stake\", or raise the stakes in /miners",
                    config.file));
  const bool stake_counts =
      !network.task->miners_hold_data() || weight_source_of(config) == aggregation::WeightSource::stake;
  const bool has_no_weight = std::ranges::all_of(network.weights, [](std::uint64_t weight) { return weight == 0; });
  if (has_no_weight && network.stake_weighting->reads_capacities())
    throw UserError(
        fmt::format("{}: /miners/0/capacity: no miner has any weight; expected at least one positive capacity, with a "
                    "positive stake or a \"base\" above 0",
                    config.file));
  const auto own = config.allocation_or_default().weighting;
  if (stake_counts && has_no_weight && !own.info().is_built_in)
    throw MemberError(fmt::format(R"(your weighting "{}" gave all {} miners the weight 0; expected a positive weight)",
                                  own.name(), network.weights.size()));
  if (stake_counts && has_no_weight)
    throw UserError(
        fmt::format("{}: /miners/0/stake: the total stake of all miners is zero; expected at least one positive "
                    "stake, or the weighting \"equal\"",
                    config.file));
  if (network.weights == network.population.stake.units) network.weights = std::vector<std::uint64_t>();
  return network;
}

NetworkParts build_parts(const Network& network, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  NetworkParts parts{.workload = build_workload(network, options),
              .verification = config.protocol.verification ? config.protocol.verification.make() : nullptr,
              .consensus = config.consensus ? config.consensus.make() : nullptr,
              .aggregator = config.aggregation.make(),
              .validators = {},
              .privacy = continued_privacy_setup(network),
              .region_hops = region_hops_of(network)};
  if (options.inputs != nullptr) options.inputs->check_unchanged();
  check_joining(network, *options.ranks);
  check_chunks(network, *parts.workload);
  check_timers(network, options.ranks->count());
  check_compared_updates(network, *parts.workload);
  check_workload(config, *network.reward, parts.verification.get(), *parts.workload);
  parts.validators = choose_evaluations(config, *parts.workload, network.population.validators);
  parts.tcp.emplace(network, *parts.workload);
  parts.tree = build_tree(network, parts.tcp->connections());
  if (parts.tree != nullptr && parts.validators.size() > 0)
    parts.tree->attach(build_links(network, parts.tcp->connections()));
  return parts;
}

// The protocol needs a tree from its beginning. Other links are built after it.
std::shared_ptr<network::Network> links_of(const Network& network, const NetworkParts& parts) {
  if (parts.tree != nullptr) return parts.tree;
  return build_links(network, parts.tcp->connections());
}

void check_deadlines(const ExperimentConfig& config, const consensus::ConsensusRule* consensus,
                     const network::Network& links) {
  check_deadline(config, "/protocol/deadline", config.protocol.deadline_s, links);
  if (consensus == nullptr) return;
  const bool has_ratings = consensus->ratings().has_value();
  if (has_ratings && consensus->ratings()->deadline)
    check_deadline(config, "/consensus/rating_deadline", seconds(*consensus->ratings()->deadline), links);
  if (consensus->vote_options())
    check_deadline(config, has_ratings ? "/consensus/quorum/timeout" : "/consensus/timeout",
                   consensus->vote_options()->timeout_s, links);
  if (const auto votes = consensus->vote_options(); votes && votes->leader)
    check_deadline(config, has_ratings ? "/consensus/quorum/leader/timeout" : "/consensus/leader/timeout",
                   votes->leader->timeout_s, links);
}

protocol::ProtocolSetup setup_of(const Network& network, const NetworkParts& parts, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  return {.seed = config.seed,
          .rounds = config.rounds,
          .population = &network.population,
          .validators = &parts.validators,
          .apportionment = network.apportionment.get(),
          .allocation_weights = network.allocation_weights(),
          .stake_weighting = network.stake_weighting.get(),
          .aggregator = parts.aggregator.get(),
          .aggregation_weight_source = weight_source_of(config),
          .hostile = config.aggregation.hostile(),
          .payroll = payroll_setup(config, network.population, *network.reward),
          .protocol = resolved_protocol(config, network.population),
          .exchange = config.exchange,
          .verification = parts.verification.get(),
          .privacy = parts.privacy ? &*parts.privacy : nullptr,
          .consensus = parts.consensus.get(),
          .attack_meter = config.report.attack_baselines ? protocol::AttackMeter::on : protocol::AttackMeter::off,
          .storage = options.storage == protocol::UpdateStorage::stored ? options.storage : update_storage(config),
          .observers = options.observers,
          .work_observers = options.work_observers,
          .wanted_rounds = options.wanted_rounds,
          // A privacy budget can make any round the last one, and a condition may read its evaluation.
          .first_evaluated_round = options.needs_curves || config.privacy || config.stop_when ? 1 : config.rounds,
          .region_hops = parts.region_hops ? &*parts.region_hops : nullptr,
          .stop_when = end_of(config, options),
          .tree = parts.tree.get(),
          .allocation_speed = config.allocation_or_default().speed_source(),
          .tcp = parts.tcp->connections(),
          .merger = parts.workload->merger(),
          .allocation_policy = config.allocation_or_default().has_policy() ? config.allocation->policy
                                                                           : config::Choice<stake::AllocationPolicy>{},
          .best_rated_count = best_rated_count(config.aggregation)};
}

// Some errors can only be found with the data. They name the field, and this function adds the file.
protocol::ProtocolRun build_protocol(const ExperimentConfig& config, const protocol::ProtocolSetup& setup,
                                     protocol::Workload& workload) {
  try {
    return protocol::ProtocolRun{setup, workload};
  } catch (const UserError& error) {
    throw UserError(fmt::format("{}: {}", config.file, error.what()));
  }
}

std::unique_ptr<network::Network> build_links_to_hub(const Network& network, const network::TcpConnections& tcp) {
  return build_links_with(nullptr, network, tcp);
}

std::vector<std::uint32_t> places_of_nodes(const Network& network) {
  if (network.model->places().empty()) return {};
  const NodeColumns nodes{network.population};
  return network.model->place_of_nodes({.latency_s = network.population.latency_s,
                                        .bandwidth_bps = network.population.bandwidth_bps,
                                        .group = nodes.group,
                                        .groups = nodes.names,
                                        .listed_place = nodes.places});
}

std::unique_ptr<protocol::Workload> build_workload(const Network& network, const SimulateOptions& options) {
  check_conflicts(ConflictStep::model, network.config);
  const protocol::Population& population = network.population;
  std::vector<double> stakes;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) stakes.push_back(population.stake.tokens(miner));
  const auto* const gossip = network.config.exchange.pattern.options_as<network::GossipOptions>();
  const auto& verification = network.config.protocol.verification;
  tasks::TaskRequest request{
      .file = network.config.file,
      .seed = network.config.seed,
      .miners = population.size(),
      .stakes = stakes,
      .population = &population,
      .runner = engine::block_runner(network.config.runtime.threads),
      .loaded = options.data,
      .compressor = compressor_of_task(network.config),
      .sharing = network.config.exchange.sharing(),
      .measures_leakage = options.measures_leakage || network.config.privacy,
      .memory_limit_bytes = network.config.runtime.memory_limit_bytes,
      .ranks = options.ranks,
      .work_weights = network.allocation_weights(),
      .draws_test_rows = !network.config.validators.empty() || network.reward->measure() != nullptr,
      .needs_auc = config::figure_of_condition(network.config.stop_when.value_or("")) == "test_auc",
      .gossip = gossip != nullptr ? std::optional{*gossip} : std::nullopt,
      .is_audited = verification && verification.make()->recomputes(),
      .download_compressor = network.config.exchange.download_compressor(),
      .runs_in_real_time = network.config.runtime.clock == Clock::wall,
      .held_out_rows_steer = held_out_rows_steer(network)};
  protect_updates(network, request);
  return network.task->build(request);
}

void check_run(const Network& network) {
  const ExperimentConfig& config = network.config;
  const NetworkParts parts = build_parts(network, {});
  const FaultyNetwork faulty{config, *network.model, network.population};
  (void)build_protocol(config, setup_of(network, parts, {}), *parts.workload);
  if (config.runtime.clock == Clock::wall) return;
  const auto links = links_of(network, parts);
  check_deadlines(config, parts.consensus.get(), *links);
}

}  // namespace stakemine::experiment
