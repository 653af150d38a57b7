// SPDX-License-Identifier: Apache-2.0
/// Finds settings that are legal, but do not do in this run what their users expect.
#include "stakemine/learning/client_sampling.hpp"
#include "stakemine/protocol/model_workload.hpp"
#include "stakemine/protocol/staleness.hpp"

#include "experiment/config/config_notes.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/population.hpp"
#include "experiment/run/wall_run.hpp"
#include "experiment/summary/aggregation_warnings.hpp"
#include "experiment/summary/approximation_warnings.hpp"
#include "experiment/summary/exceeded_cap.hpp"
#include "experiment/summary/long_shards.hpp"
#include "experiment/summary/offence_warnings.hpp"
#include "experiment/summary/privacy_warnings.hpp"
#include "experiment/summary/training_warnings.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "input/text/cell_text.hpp"
#include "protocol/as_model_workload.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The first outage of a recorded trace may come too late to happen.
std::string late_trace(const config::Choice<network::OutageProcess>& process, double end_s) {
  const auto* options = process.options_as<network::TraceOutages::Options>();
  const VirtualTime begin = options == nullptr ? kNever : network::TraceOutages{*options}.first_begin();
  if (begin == kNever || seconds(begin) <= end_s) return {};
  return fmt::format(
      "the trace's first outage begins at {:.4g} s, but the run ends at {:.4g} s, so none happens; "
      "\"down_from\" counts from the start of the run",
      seconds(begin), end_s);
}

// The beginning of a trace may be much calmer or rougher than the rest.
std::string unused_trace(const config::Choice<network::OutageProcess>& process, double end_s) {
  const auto* options = process.options_as<network::TraceOutages::Options>();
  if (options == nullptr) return {};
  const network::TraceOutages trace{*options};
  const std::vector<network::Outage>& all = trace.outages();
  const auto used =
      std::ranges::count_if(all, [&](const network::Outage& outage) { return seconds(outage.from) <= end_s; });
  if (used == 0 || 2 * used >= std::ssize(all)) return {};
  return fmt::format(
      "the run ends at {:.4g} s, after only {} of the trace's {} outages; to see them all, set more /rounds", end_s,
      used, all.size());
}

// A network that is smaller than the recorded one may seem faster only because it has fewer outages.
std::string shortened_trace(const config::Choice<network::OutageProcess>& process, double /*end_s*/) {
  const auto* options = process.options_as<network::TraceOutages::Options>();
  if (options == nullptr || !options->recorded_counts) return {};
  network::TraceOutages::Options whole = *options;
  whole.recorded_counts.reset();
  const std::size_t all = network::TraceOutages{whole}.outages().size();
  const std::size_t kept = network::TraceOutages{*options}.outages().size();
  if (kept == all) return {};
  return fmt::format("the network lacks the miners of {} of the trace's {} outages, so these do not happen", all - kept,
                     all);
}

void add_outage_warnings(const network::FaultsConfig& faults, const NetworkRun& run, Warnings& warnings) {
  if (run.rounds.empty()) return;
  const double end_s = run.rounds.back()["virtual_time_s"].value_or(0);
  const auto check = [&](std::string_view key, const auto& list) {
    for (std::size_t index = 0; index < list.size(); ++index)
      for (const auto find : {late_trace, unused_trace, shortened_trace})
        if (const std::string warning = find(list[index].process, end_s); !warning.empty())
          add_warning(warnings, "unusual_outages", fmt::format("/faults/{}/{}: {}", key, index, warning));
  };
  check("churn", faults.churn);
  check("partitions", faults.partitions);
  check("hub_outage", faults.hub_outage);
}

// A partition cuts only the messages with exactly one end inside.
void add_idle_partitions(const Network& network, Warnings& warnings) {
  const ExperimentConfig& config = network.config;
  if (config.faults.partitions.empty()) return;
  const NodeColumns nodes{network.population};
  const std::vector<std::string> place_names = network.model->places();
  const std::vector<std::uint32_t> places = places_of_nodes(network);
  const bool needs_no_hub =
      config.exchange.is_direct() && config.validators.empty() && network.task->miners_hold_data();
  for (std::size_t index = 0; index < config.faults.partitions.size(); ++index) {
    const network::PartitionConfig& partition = config.faults.partitions[index];
    std::size_t inside = 0;
    for (std::size_t node = 0; node < nodes.group.size(); ++node)
      if (std::ranges::count(partition.groups, nodes.names[nodes.group[node]]) > 0 ||
          (!places.empty() && std::ranges::count(partition.regions, place_names[places[node]]) > 0))
        ++inside;
    const bool has_hub = has_hub_inside(partition, config, network.population, places, place_names);
    if (inside > 0 && inside < nodes.group.size()) continue;
    if (!needs_no_hub && has_hub != (inside > 0)) continue;
    const char* cause = "all miners are inside, and rings do not pass the hub; name only some of them";
    if (has_hub) cause = "all nodes and the hub are inside; name only some of the places";
    if (inside == 0)
      cause = "no node is inside, and traffic that only passes a place goes on; name the places of the nodes";
    add_warning(warnings, "idle_partition",
                fmt::format("/faults/partitions/{} stops no message, because {}", index, cause));
  }
}

// The setting by which the aggregate differs from the mean of what the miners have computed; empty if there is none.
std::string_view changer_of_updates(const ExperimentConfig& config, const NetworkRun& run) {
  if (config.privacy) return "/privacy";
  // Error feedback sends the rest of an update later, also if the update itself has not counted.
  const bool loses_parts = config.exchange.error_feedback < 1 || run.totals["lost_shards"].count() > 0;
  if (!config.exchange.compression.empty() && loses_parts) return "/exchange/compression";
  if (!config.aggregation.rule.make()->is_weighted_mean() || !config.aggregation.pre.empty()) return "/aggregation";
  if (!config.protocol.is_asynchronous()) return {};
  const auto options = config.protocol.asynchronous.value_or(protocol::AsynchronousConfig{});
  const bool drops = run.totals["lost_shards"].count() > 0 || run.totals["updated"].count() < run.totals.rounds();
  return drops || options.mixing < 1 || !options.staleness.is<protocol::ConstantStaleness>() ? "the asynchronous mode"
                                                                                             : "";
}

// A buffer with several updates of a miner can weigh more than all miners. The server then takes only a part of its
// change of the control variates, because the whole could make them diverge.
bool may_overfill_buffers(const ExperimentConfig& config, const NetworkRun& run, const protocol::Workload& workload) {
  if (!config.protocol.is_asynchronous()) return false;
  const auto buffer = static_cast<double>(buffer_size(config));
  double heaviest = 0, total = 0;
  for (const protocol::ShardRange& shards : workload.shards_of_miners()) {
    if (shards.count == 0) continue;
    const double weight = run.weighting == aggregation::WeightSource::equal ? 1 : workload.samples(shards);
    heaviest = std::max(heaviest, weight);
    total += weight;
  }
  const auto repeats_miner = [&](const protocol::RoundRecord& round) {
    return round["participants"].value_or(buffer) < buffer;
  };
  return buffer * heaviest > total && std::ranges::any_of(run.rounds, repeats_miner);
}

std::string drifting_control_variates(const Network& network, const NetworkRun& run,
                                      const protocol::Workload& workload) {
  const auto* const model = protocol::as_model_workload(workload);
  if (model == nullptr || !model->has_control_variates()) return {};
  std::string_view cause = changer_of_updates(network.config, run);
  if (cause.empty() && may_overfill_buffers(network.config, run, workload))
    cause = "a buffer with several updates of one miner";
  if (cause.empty()) return {};
  return fmt::format(
      R"("scaffold" may settle at a worse model, because {} changes or drops what miners send of their control )"
      R"(variates; compare it with "federated_averaging")",
      cause);
}

// Refusing the identities of attackers, or of an owner that splits its stake, is the purpose of these rules.
std::string refused_honest_miners(const Network& network) {
  const protocol::Population& miners = network.population;
  std::uint64_t refused = 0;
  std::vector<std::string_view> groups;
  for (MinerIndex miner = 0; miner < miners.refused.size(); ++miner) {
    if (miners.refused[miner] == 0 || !miners.behavior(miner).is_honest()) continue;
    const MinerGroup& group = network.config.miners[miners.group[miner]];
    if (group.identities > 1) continue;
    ++refused;
    if (groups.empty() || groups.back() != group.name) groups.emplace_back(group.name);
  }
  if (refused == 0) return {};
  const IdentityConfig& rules = network.config.identity;
  return fmt::format(
      "/identity/{}{} shuts out {} honest miner{} in {}: no work, no pay, and the stake is lost; if that is not "
      "meant, lower it or raise the stakes",
      rules.minimum_stake > 0 ? "minimum_stake" : "registration_cost",
      rules.minimum_stake > 0 && rules.registration_cost > 0 ? ", after the registration_cost," : "", refused,
      refused == 1 ? "" : "s",
      groups.size() == 1 ? fmt::format("\"{}\"", config::shown_text(groups[0]))
                         : fmt::format("{} groups", groups.size()));
}

void warn_of_cut_times(const NetworkRun& run, Warnings& warnings) {
  const Duration longest = duration_from_seconds(std::numeric_limits<double>::infinity());
  if (!run.failure.empty() || run.report.end_time - VirtualTime{} < longest) return;
  add_warning(
      warnings, "time_overflow",
      "the run has reached 292 years, the limit of simulated time, and any longer task or message was cut to that "
      "length; check the lengths of shards, the speeds and their units");
}

}  // namespace

Warnings find_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  Warnings warnings = config_notes(network.config, run.totals.rounds());
  add_warning(warnings, "shut_out", refused_honest_miners(network));
  add_warning(warnings, "exceeded_cap", exceeded_cap(network, run, workload));
  add_warning(warnings, "long_shard", shard_beyond_deadline(network, run, workload.lengths()));
  add_privacy_warnings(network, run, workload, warnings);
  add_aggregation_warnings(network, run, workload, warnings);
  add_warning(warnings, "shifted_weights", shifted_weights(network, run, workload));
  add_warning(warnings, "cancelled_attack", cancelled_attack(network));
  add_warning(warnings, "control_variates", drifting_control_variates(network, run, workload));
  add_offence_warnings(network, run, warnings);
  add_outage_warnings(network.config.faults, run, warnings);
  add_idle_partitions(network, warnings);
  add_approximation_warnings(network, run, workload, warnings);
  add_warning(warnings, "hub_link_left_out", missing_hub_link(network.config, network.population, run).value_or(""));
  warn_of_cut_times(run, warnings);
  add_wall_warnings(network.config, run, warnings);
  return warnings;
}

}  // namespace stakemine::experiment
