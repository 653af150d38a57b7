// SPDX-License-Identifier: Apache-2.0
// Lists the settings that hand out work in chunks, or tune how that is done.
#include "stakemine/network/graph.hpp"

#include "protocol/dispatch/queue_properties.hpp"
#include "study/judge/budget.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

using protocol::QueueOrder;

// On links that both directions share, the cost of simulating a message grows with the number of miners.
double affordable_chunks(const experiment::ExperimentConfig& config) {
  constexpr double kMaxOfRun = 5e6, kMaxOfRound = 2e5, kOnSharedLinks = 1e8;
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  const bool is_linear = graph == nullptr || std::ranges::count(graph->links, network::GraphSharing::shared,
                                                                &network::GraphLinkConfig::sharing) == 0;
  const double of_run =
      is_linear ? kMaxOfRun : std::min(kMaxOfRun, kOnSharedLinks / static_cast<double>(config.miner_count()));
  return std::min(kMaxOfRound, of_run / static_cast<double>(config.rounds));
}

double cores_of(const experiment::ExperimentConfig& config) {
  double cores = 0;
  for (const experiment::MinerGroup& group : config.miners)
    cores += static_cast<double>(group.nodes()) * static_cast<double>(group.cores);
  return cores;
}

protocol::DispatchConfig written_rules(const Draft& draft) {
  return draft.written().protocol.dispatch.value_or(protocol::DispatchConfig{});
}

bool has_queue(const Draft& draft, QueueOrder order) {
  const std::optional<protocol::DispatchConfig> rules = draft.queue();
  return rules && rules->queue == order;
}

const config::FieldOptions& tuning_field() {
  static const config::FieldOptions kField{.relief = config::becomes("", "the way of handing out work")};
  return kField;
}

template <class Type>
Change tuning(const std::string& key, Type written, Type value) {
  return set_field(tuning_field(), "/protocol/dispatch/" + key, written, value);
}

Change without_factor(const Draft& draft) {
  return written_rules(draft).factor ? set_fields(tuning_field(), {{"/protocol/dispatch/factor", {}}}) : Change{};
}

DesignRole role_of_chunks(const Draft& draft) {
  return has_single_chunks(draft.written()) ? DesignRole::trade_off : DesignRole::setting;
}

std::vector<std::string_view> limits_of_imbalance() {
  return {name_of(Limit::stake), "slow miners", "faults"};
}

std::vector<std::string_view> limits_of_overhead() {
  return {name_of(Limit::messages), name_of(Limit::latency), name_of(Limit::hub), name_of(Limit::links)};
}

// Without heartbeats, a long chunk would miss a deadline that is short enough to notice a crash.
NamedValues with_protection(const Draft& draft, NamedValues values) {
  values.push_back({Setting::heartbeats, "on"});
  if (draft.written().faults.can_lose()) values.push_back({Setting::retries, "8"});
  return values;
}

// Returns the change to another queue, without the written keys that this queue has no use for.
Change other_queue(const Draft& draft, QueueOrder order, const config::FieldOptions& field) {
  const bool is_written = draft.written().protocol.dispatch.has_value();
  const protocol::DispatchConfig rules = written_rules(draft);
  if (is_written && rules.queue == order) return {};
  const protocol::QueueProperties queue = protocol::properties_of(order);
  const auto names = enum_names(order);
  const std::string_view name =
      std::ranges::find(names, order, &std::pair<std::string_view, QueueOrder>::second)->first;
  Change change = set_fields(field, {{"/protocol/dispatch/queue", name}});
  change = change + (queue.sizes_chunks ? tuning<std::uint64_t>("chunk", rules.chunk, 1) : without_factor(draft));
  if (queue.is_shared) change = change + tuning("steal", rules.steal, true);
  // Probes have no effect beside heartbeats.
  const bool has_heartbeats =
      draft.chosen(Setting::heartbeats).empty() ? rules.heartbeat : draft.chosen(Setting::heartbeats) == "on";
  if (is_written && queue.probes_by_default && !has_heartbeats) change = change + tuning("probe", rules.probe, true);
  return change;
}

SettingValue guided_queue(const Draft& draft) {
  static const config::FieldOptions kQueue{.relief = config::becomes("", kMismatchLimit)};
  const NamedValues usual = with_protection(draft, {{Setting::backups, "4"}});
  SettingValue guided{.name = "guided",
                      .change = other_queue(draft, QueueOrder::guided, kQueue),
                      .role = role_of_chunks(draft),
                      .companions = {usual}};
  for (const NamedValue& more : NamedValues{{Setting::factor, "1"}, {Setting::prefetch, "1"}, {Setting::sums, "on"}})
    guided.companions.emplace_back(usual).push_back(more);
  // The first chunks of a fast miner are large, and a slow miner takes very long to check one of them whole.
  if (draft.written().protocol.verification)
    guided.companions.emplace_back(usual).push_back({Setting::pieces, kWithPieces});
  return guided;
}

SettingValue queue_of_fixed_chunks(const Draft& draft, const char* name, QueueOrder order) {
  static const config::FieldOptions kQueue{.relief = config::becomes("", "the division of the work")};
  const auto with_chunk = [&](const char* chunk) {
    return with_protection(draft, {{Setting::chunk, chunk}, {Setting::pieces, "off"}});
  };
  SettingValue queue{.name = name,
                     .change = other_queue(draft, order, kQueue),
                     .companions = {with_chunk("4 turns"), with_chunk("32 turns")},
                     .relieves = limits_of_imbalance(),
                     .group = Setting::chunk};
  // A single chunk differs from a plain assignment mainly by its backups.
  if (order == QueueOrder::by_stake)
    queue.companions.emplace_back(with_chunk("1 turn")).push_back({Setting::backups, "4"});
  if (has_single_chunks(draft.written())) queue.companions.emplace_back();
  return queue;
}

// Lists 0, 1 and 4.
SettingValues counts_of(const Draft& draft, const std::string& key, std::uint64_t written,
                        const std::vector<std::string_view>& relieves) {
  SettingValues values;
  if (!draft.queue()) return values;
  for (const std::uint64_t count : {0U, 1U, 4U})
    values.push_back({.name = std::to_string(count),
                      .change = tuning(key, written, count),
                      .is_default = count == 0,
                      .relieves = count > written ? relieves : std::vector<std::string_view>{}});
  return values;
}

}  // namespace

Change smaller_chunks(const experiment::ExperimentConfig& config, const Probe& base) {
  static const config::FieldOptions kSmaller{.relief = config::becomes("", kLargeChunksLimit)};
  constexpr double kChunksOfCore = 32;
  const double shards_of_core = base.shards / cores_of(config);
  const auto chunk = static_cast<std::uint64_t>(std::ceil(std::max(1.0, shards_of_core / kChunksOfCore)));
  if (!config.protocol.dispatch || config.protocol.dispatch->chunk <= chunk) return {};
  return set_fields(kSmaller, {{"/protocol/dispatch/chunk", chunk}});
}

bool has_single_chunks(const experiment::ExperimentConfig& config) {
  const protocol::ProtocolConfig& protocol = config.protocol;
  return protocol.dispatch && !protocol::queue_of(protocol).sizes_chunks && protocol.dispatch->chunk == 1;
}

double needed_budget(const Draft& draft) {
  constexpr double kTurnsOfGuided = 12;
  // A piece of an all-to-all exchange takes as long to simulate as so many chunks.
  const double chunks_for_piece = draft.written().faults.any() ? 40 : 0.25;
  const auto miners = static_cast<double>(draft.written().miner_count());
  double chunks = 0;
  if (const std::optional<protocol::DispatchConfig> rules = draft.queue()) {
    const double wanted = protocol::properties_of(rules->queue).sizes_chunks
                              ? kTurnsOfGuided * miners
                              : draft.shards() / static_cast<double>(rules->chunk);
    chunks = std::min(draft.shards(), std::max(wanted, miners));
  }
  if (const config::Value* const all = draft.changed("/exchange/all_to_all"); all != nullptr && !all->is_null())
    chunks += miners * miners * chunks_for_piece;
  return 2 * chunks <= draft.size().run.messages ? 0 : kMinDefaultBudget * chunks / affordable_chunks(draft.written());
}

SettingValues queue_values(const Draft& draft) {
  static const config::FieldOptions kNoQueue{.relief = config::becomes("", "the messages of the queue")};
  const protocol::ProtocolConfig& protocol = draft.written().protocol;
  if (!draft.has_shards() || protocol.is_asynchronous()) return {};
  return {{.name = "none",
           .change = protocol.dispatch ? set_fields(kNoQueue, {{"/protocol/dispatch", {}}}) : Change{},
           .is_default = true,
           .role = role_of_chunks(draft),
           .relieves = limits_of_overhead(),
           .group = "no queue"},
          guided_queue(draft),
          queue_of_fixed_chunks(draft, "by stake", QueueOrder::by_stake),
          queue_of_fixed_chunks(draft, "shared", QueueOrder::shared)};
}

// The mean core gets so many chunks in a round. The three finest sizes go only as far as they can be simulated.
SettingValues chunk_values(const Draft& draft) {
  static const config::FieldOptions kChunk{.relief = config::becomes("", "the division of the work")};
  if (!draft.queue() || has_queue(draft, QueueOrder::guided)) return {};
  const double of_core = draft.shards() / cores_of(draft.written());
  const double finest = has_single_chunks(draft.written()) ? 1 : draft.shards() / affordable_chunks(draft.written());
  const std::uint64_t written = draft.written().protocol.dispatch ? written_rules(draft).chunk : 0;
  SettingValues values;
  for (const auto& [name, shards] :
       {std::pair{"1 turn", of_core}, std::pair{"4 turns", of_core / 4},
        std::pair{"8 turns", std::max(finest, of_core / 8)}, std::pair{"32 turns", std::max(finest, of_core / 32)},
        std::pair{"finest", finest}}) {
    const auto chunk = static_cast<std::uint64_t>(std::ceil(std::clamp(shards, 1.0, 1e9)));
    const bool sends_less = written > 0 && chunk > written;
    values.push_back({.name = name,
                      .change = set_field(kChunk, "/protocol/dispatch/chunk", written, chunk),
                      .role = role_of_chunks(draft),
                      .relieves = sends_less ? limits_of_overhead() : limits_of_imbalance()});
  }
  return values;
}

SettingValues factor_values(const Draft& draft) {
  constexpr int kDefault = 3;
  SettingValues values;
  if (!has_queue(draft, QueueOrder::guided)) return values;
  const double written = written_rules(draft).factor.value_or(kDefault);
  for (const int factor : {1, kDefault, 6, 12})
    values.push_back({.name = std::to_string(factor),
                      .change = tuning<double>("factor", written, factor),
                      .is_default = factor == kDefault,
                      .relieves = factor > written ? limits_of_imbalance() : limits_of_overhead()});
  return values;
}

SettingValues stealing_values(const Draft& draft) {
  if (!has_queue(draft, QueueOrder::by_stake)) return {};
  const bool written = written_rules(draft).steal;
  return {
      {.name = "on", .change = tuning("steal", written, true), .is_default = true, .relieves = limits_of_imbalance()},
      {"off", tuning("steal", written, false)}};
}

SettingValues prefetch_values(const Draft& draft) {
  return counts_of(draft, "prefetch", written_rules(draft).prefetch, {name_of(Limit::latency), name_of(Limit::links)});
}

// Backups protect against stragglers as retries do against crashes, because a rare straggler may be in none of the
// runs.
SettingValues backup_values(const Draft& draft) {
  const auto slows_down = [](const experiment::MinerGroup& group) { return !group.slowdown.make()->keeps_speed(); };
  const std::uint64_t written = written_rules(draft).backups;
  SettingValues values = counts_of(draft, "backups", written, {"slow miners", "faults"});
  if (!values.empty() && written == 0 && std::ranges::any_of(draft.written().miners, slows_down)) {
    values.back().is_protection = true;
    values.back().counted_changes = 0.5;
  }
  return values;
}

SettingValues per_core_values(const Draft& draft) {
  static const config::FieldOptions kPerCore{.relief = config::becomes("", "the wait for each chunk's slowest shard")};
  if (!draft.queue() || cores_of(draft.written()) == static_cast<double>(draft.written().miner_count())) return {};
  const bool written = written_rules(draft).per_core;
  return {{.name = "off", .change = tuning("per_core", written, false), .is_default = true},
          {"on", set_field(kPerCore, "/protocol/dispatch/per_core", written, true)}};
}

SettingValues sum_values(const Draft& draft) {
  static const config::FieldOptions kNoSums{
      .relief = config::becomes("", "the wait for sums", "Each chunk then uploads a result of its own.")};
  static const config::FieldOptions kSums{
      .relief = config::becomes("", "large messages",
                                "Results must add up, and a miner that crashes loses all its work of the round.")};
  const experiment::ExperimentConfig& config = draft.written();
  if (!draft.has_shards() || config.protocol.is_asynchronous()) return {};
  // A crash after the last chunk destroys a sum, and no retry replaces it.
  const bool may_lose_sums = std::ranges::any_of(config.faults.churn, &network::ChurnConfig::can_lose);
  const bool written = config.protocol.accumulate;
  return {{.name = "off", .change = set_field(kNoSums, "/protocol/accumulate", written, false), .is_default = true},
          {.name = "on",
           .change = set_field(kSums, "/protocol/accumulate", written, true),
           .role = may_lose_sums ? DesignRole::trade_off : role_of_chunks(draft),
           .relieves = {name_of(Limit::hub), name_of(Limit::links)}}};
}

}  // namespace stakemine::study
