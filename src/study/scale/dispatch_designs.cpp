// SPDX-License-Identifier: Apache-2.0
#include "study/scale/dispatch_designs.hpp"

#include "stakemine/network/graph.hpp"

#include "protocol/dispatch/queue_properties.hpp"
#include "study/scale/model_designs.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

constexpr std::string_view kSlowMiners = "slow miners";

// A change of one key to this number, or to `true` for 0.
Candidates dispatch_setting(const char* key, double number) {
  static const config::FieldOptions kSetting{.relief = config::becomes("true", "the way of handing out work")};
  return {Candidate{.path = {"protocol", "dispatch", key}, .field = &kSetting, .target = number}};
}

// Returns the change to chunks of a fixed size. It also replaces the queue "guided", if the config has it.
Candidates fixed_chunks(const experiment::ExperimentConfig& config, double chunk) {
  Candidates change = dispatch_setting("chunk", chunk);
  if (!protocol::queue_of(config.protocol).sizes_chunks) return change;
  std::vector<config::Override>& set = change.front().set = overrides_of(change);
  set.push_back({{"protocol", "dispatch", "queue"}, "by_stake"});
  if (config.protocol.dispatch->factor) set.push_back({{"protocol", "dispatch", "factor"}, {}});
  return change;
}

// On links that both directions share, the cost of simulating a message grows with the number of miners.
double affordable_chunks(const experiment::ExperimentConfig& config, double most_of_run) {
  constexpr double kMostOfRound = 2e5, kOnSharedLinks = 1e8;
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  const bool is_linear = graph == nullptr || std::ranges::count(graph->links, network::GraphSharing::shared,
                                                                &network::GraphLinkConfig::sharing) == 0;
  const double of_run =
      is_linear ? most_of_run : std::min(most_of_run, kOnSharedLinks / static_cast<double>(config.miner_count()));
  return std::min(kMostOfRound, of_run / static_cast<double>(config.rounds));
}

// Without probes, a miner that has missed a deadline gets no more chunks in that round.
DesignOption probing() {
  static const config::FieldOptions kProbe{.relief = config::becomes("true", "the loss of every overdue miner")};
  const Candidates change{Candidate{.path = {"protocol", "dispatch", "probe"}, .field = &kProbe}};
  return {.variants = {change}, .relieves = change};
}

// Without `per_core`, all cores of a miner wait for the slowest shard of their chunk.
DesignOption fetching_by_core() {
  static const config::FieldOptions kPerCore{.relief =
                                                 config::becomes("true", "the wait for each chunk's slowest shard")};
  const Candidates change{Candidate{.path = {"protocol", "dispatch", "per_core"}, .field = &kPerCore}};
  return {.variants = {change}, .relieves = change};
}

// The size of a chunk at which the mean miner gets at least so many, if there are enough shards.
double chunk_for_turns(const experiment::ExperimentConfig& config, double shards, double turns) {
  double cores = 0;
  for (const experiment::MinerGroup& group : config.miners)
    cores += static_cast<double>(group.nodes()) * static_cast<double>(group.cores);
  return std::floor(round_number(step_at_most(std::clamp(shards / cores / turns, 1.0, 1e9))));
}

// The limit that chunks of this size relieve. Also equal miners end unevenly, if shards differ or chunks are few.
Candidates cause_of_imbalance(const experiment::ExperimentConfig& config, const Candidates& of_miners, double chunk,
                              ChangeJudge& judge) {
  static const config::FieldOptions kLarge{.relief = config::becomes("true", "large chunks")};
  static const config::FieldOptions kFixed{.relief = config::becomes("true", "the fixed division of the work")};
  if (!ends_unevenly(judge.base())) return of_miners;
  Candidates own = fixed_chunks(config, chunk);
  own.front().field = config.protocol.dispatch ? &kLarge : &kFixed;
  const bool is_explained =
      !of_miners.empty() && judge.gain(of_miners) >= std::max(kLeastGain, std::sqrt(judge.gain(own)));
  return is_explained ? of_miners : own;
}

DesignOption with_sums(DesignOption guided, const experiment::ExperimentConfig& config, ChangeJudge& judge) {
  for (Candidates& variant : guided.variants) variant = with_sums_if_faster(variant, config, judge);
  guided.relieves = guided.variants.front();
  return guided;
}

// Adds a design whose variants set one key of `dispatch` to each of these numbers.
void add_dispatch_design(std::vector<DesignOption>& designs, const experiment::ExperimentConfig& config,
                         const char* key, std::vector<double> numbers, const Candidates& relieves) {
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  if (numbers.empty() || relieves.empty()) return;
  DesignOption& design = designs.emplace_back();
  design.relieves = relieves;
  for (const double number : numbers)
    design.variants.push_back(std::string_view{key} == "chunk" ? fixed_chunks(config, number)
                                                               : dispatch_setting(key, number));
}

// Adds the designs that tune the `dispatch` that the config has already. \param present is the size of its chunks.
void add_dispatch_tunings(std::vector<DesignOption>& designs, const experiment::ExperimentConfig& config,
                          const Candidates& reliefs, const Candidates& imbalance, ChangeJudge& judge, double present) {
  const std::optional<protocol::DispatchConfig>& rules = config.protocol.dispatch;
  const bool sizes_chunks = protocol::queue_of(config.protocol).sizes_chunks;
  const auto add = [&](const char* key, std::vector<double> numbers, const Candidates& relieves) {
    add_dispatch_design(designs, config, key, std::move(numbers), relieves);
  };
  const auto has_cores = [](const experiment::MinerGroup& group) { return group.cores > 1; };
  if (!rules->per_core && std::ranges::any_of(config.miners, has_cores)) designs.push_back(fetching_by_core());
  if (!rules->steal) add("steal", {0}, imbalance);
  if (rules->backups == 0)
    add("backups", {sizes_chunks ? 8.0 : 1.0}, strongest_of({kSlowMiners, "faults"}, reliefs, judge));
  if (rules->prefetch == 0)
    add("prefetch", {1, 4}, strongest_of({name_of(Limit::latency), name_of(Limit::links)}, reliefs, judge));
  std::vector<double> larger;
  for (const double turns : {64.0, 16.0, 4.0, 2.0, 1.0, 0.25})
    if (const double chunk = chunk_for_turns(config, judge.base().shards, turns); chunk > present)
      larger.push_back(chunk);
  const Candidates overhead = strongest_of(
      {name_of(Limit::messages), name_of(Limit::latency), name_of(Limit::hub), name_of(Limit::links)}, reliefs, judge);
  add("chunk", larger, overhead);
  if (const double factor = rules->factor.value_or(3); sizes_chunks) {
    add("factor", {2 * factor, 4 * factor},
        strongest_of({name_of(Limit::stake), kSlowMiners, "faults"}, reliefs, judge));
    add("factor", {std::max(1.0, factor / 2), 1}, overhead);
  }
}

}  // namespace

bool affords_guided(const experiment::ExperimentConfig& config, const Probe& base, double most_chunks) {
  constexpr double kTurnsOfGuided = 12;
  const double chunks = std::min(base.shards, kTurnsOfGuided * static_cast<double>(config.miner_count()));
  return chunks <= affordable_chunks(config, most_chunks);
}

Candidates strongest_of(std::initializer_list<std::string_view> limits, const Candidates& reliefs, ChangeJudge& judge) {
  Candidates strongest;
  for (const std::string_view limit : limits) {
    Candidates own = of_limit(reliefs, limit);
    if (!own.empty() && (strongest.empty() || judge.gain(own) > judge.gain(strongest))) strongest = std::move(own);
  }
  return strongest;
}

std::vector<DesignOption> dispatch_designs(const experiment::ExperimentConfig& config, const Candidates& reliefs,
                                           ChangeJudge& judge, double most_chunks, SizeLimits& size) {
  const std::optional<protocol::DispatchConfig>& rules = config.protocol.dispatch;
  const bool sizes_chunks = protocol::queue_of(config.protocol).sizes_chunks;
  const double shards = judge.base().shards,
               present = rules && !sizes_chunks ? static_cast<double>(rules->chunk) : shards;
  std::vector<DesignOption> designs;
  size.skipped.clear();  // A search in whole runs may follow the screening.
  if (rules && !rules->probe && judge.base().lost_share > 0) designs.push_back(probing());
  if (judge.is_stalled() || config.task.make()->miners_hold_data()) return designs;

  if (DesignOption guided = guided_design(config, judge); !guided.variants.empty()) {
    if (affords_guided(config, judge.base(), most_chunks)) {
      designs.push_back(with_sums(std::move(guided), config, judge));
    } else {
      size.skipped.push_back(overrides_of(guided.relieves));
    }
  }
  const Candidates imbalance = strongest_of({name_of(Limit::stake), kSlowMiners}, reliefs, judge);
  std::vector<double> smaller;
  for (const double turns : {4, 16})
    if (const double chunk = chunk_for_turns(config, shards, turns);
        chunk < present && shards / chunk <= affordable_chunks(config, most_chunks))
      smaller.push_back(chunk);
  if (!smaller.empty())
    add_dispatch_design(designs, config, "chunk", smaller,
                        cause_of_imbalance(config, imbalance, smaller.back(), judge));
  if (const double chunk = chunk_for_turns(config, shards, 4);
      !sizes_chunks && smaller.empty() && chunk < present && ends_unevenly(judge.base()))
    size.skipped.push_back(overrides_of(fixed_chunks(config, chunk)));
  if (rules) add_dispatch_tunings(designs, config, reliefs, imbalance, judge, present);
  return designs;
}

}  // namespace stakemine::study
