// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/settings.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"

#include "study/scale/changes/levelling.hpp"
#include "study/scale/changes/setting_values.hpp"
#include "study/setting_words.hpp"

#include <algorithm>

#include <fnmatch.h>

namespace stakemine::study {
namespace {

// A row sees the values of the rows above it.
const std::vector<Setting>& setting_table() {
  static const std::vector<Setting> kTable{
      {"shards",
       shard_values,
       {{"/task/shards=*", "shards in a round"},
        {"/task/shards_per_miner=*", "shards in a round for each miner"},
        {"/task/shard_size=*", "the input of one shard"},
        {"/task/shard_work=*", "the work of one shard"},
        {"/task/shard_time=*", "the time of one shard"}}},
      {"weighting",
       weighting_values,
       {{"/allocation/weighting=*_speed", "work by speed"},
        {"/allocation/weighting=equal", "equal work for every miner"},
        {"/allocation/weighting=stake", "work by stake"},
        {"/allocation/policy=none", "your own policy is not used"},
        {"/allocation/speed=none", "the weights are not multiplied by speeds"}}},
      {"rounding",
       rounding_values,
       {{"/allocation/type=dhondt", "D'Hondt rounding, which favours large shares"},
        {"/allocation/type=systematic", "systematic rounding, which is fair on average"}}},
      {"queue",
       queue_values,
       {{"/protocol/dispatch=null", "no queue; all work is divided in advance"},
        {"/protocol/dispatch/queue=guided", "miners fetch chunks that get smaller"},
        {"/protocol/dispatch/queue=shared", "miners fetch chunks from a shared queue"},
        {"/protocol/dispatch/queue=by_stake", "a queue of chunks for each miner"}}},
      {"chunk",
       chunk_values,
       {{"/protocol/dispatch/chunk=1", "a chunk may be a single shard"},
        {"/protocol/dispatch/chunk=*", "shards in a chunk, for each core"}}},
      {"factor",
       factor_values,
       {{"/protocol/dispatch/factor=null", "the default sizes of chunks"},
        {"/protocol/dispatch/factor=*", "a higher factor gives smaller chunks"}}},
      {"stealing",
       stealing_values,
       {{"/protocol/dispatch/steal=true", "idle miners take the chunks of others"},
        {"/protocol/dispatch/steal=false", "no work stealing"}}},
      {"prefetch",
       prefetch_values,
       {{"/protocol/dispatch/prefetch=0", "no prefetching"},
        {"/protocol/dispatch/prefetch=*", "chunks that a miner fetches in advance"}}},
      {"backups",
       backup_values,
       {{"/protocol/dispatch/backups=0", "no backup tasks"},
        {"/protocol/dispatch/backups=*", "backup tasks repeat slow chunks"}}},
      {"per core",
       per_core_values,
       {{"/protocol/dispatch/per_core=true", "a chunk for each core"},
        {"/protocol/dispatch/per_core=false", "a chunk for each miner"}}},
      {"exchange",
       exchange_values,
       {{"/exchange/type=hub", "all results go to the coordinator"},
        {"/exchange/type=tree", "aggregators add up the results"},
        {"/exchange/type=all_reduce", "all-reduce among the miners, by default in a ring"},
        {"/exchange/type=all_gather", "all-gather: each miner gets all results"},
        {"/exchange/all_to_all=true", "all-to-all exchange instead of a ring"},
        {"/exchange/ring=true", "the results travel around a ring"},
        {"/exchange/*=null", "only the written exchange uses this key"},
        {"/exchange/aggregators=*", "the number of aggregators"},
        {"/exchange/fan_in=*", "the most aggregators below one parent"},
        {"/exchange/bandwidth=*", "the link of each aggregator"}}},
      {"tree order", tree_order_values, {{"/exchange/assignment=*", "miners join the aggregators in turn"}}},
      {"sums",
       sum_values,
       {{"/protocol/accumulate=true", "a miner uploads only the sum of its results"},
        {"/protocol/accumulate=false", "a miner uploads each result at once"}}},
      {"retransmission",
       retransmission_values,
       {{"/faults/loss/retransmit=null", "no retransmission of lost messages"},
        {"/faults/loss/retransmit=*", "retransmission of lost messages"}}},
      {"deadline",
       deadline_values,
       {{"/protocol/deadline=null", "no deadline"}, {"/protocol/deadline=*", "the longest wait for a miner"}}},
      {"heartbeats",
       heartbeat_values,
       {{"/protocol/dispatch/heartbeat=true", "the deadline limits silence, not work"},
        {"/protocol/dispatch/heartbeat=false", "the deadline limits work, not silence"}}},
      {"probe",
       probe_values,
       {{"/protocol/dispatch/probe=true", "overdue miners that answer get work again"},
        {"/protocol/dispatch/probe=false", "overdue miners get no further chunk"}}},
      {"pieces",
       piece_values,
       {{"/protocol/pieces=true", "several miners share a retry or a check"},
        {"/protocol/pieces=false", "one miner does a whole retry or check"},
        {"/protocol/verification/checkers=stake", "checkers are drawn by stake"},
        {"/protocol/verification/checkers=identity", "every miner is equally likely to check"}}},
      {"retries",
       retry_values,
       {{"/protocol/reassign=0", "no retries of lost work"}, {"/protocol/reassign=*", "retries of lost work"}}},
      {"wait", wait_values, {{"/exchange/wait=*", "an aggregator's longest wait"}}},
      {"shared links",
       shared_link_values,
       {{"/network/regions/*link=*", "a faster link of this region"},
        {"/network/links/*bandwidth=*", "a faster shared link"}}},
      {"compression",
       compression_values,
       {{"/exchange/compression=*", "results are sent with fewer bits"},
        {"/exchange/download_compression=*", "the model is sent with fewer bits"}}},
      {"quorum", quorum_values, {{"/protocol/quorum=*", "the quorum of results that ends a round"}}},
  };
  return kTable;
}

// A field whose description names a relief that costs nothing, such as TCP's window, needs no row in the table.
SettingValues described_values(const FieldChange& field) {
  using enum config::Relief::Kind;
  if (advice_kind_of({&field, 1}) != AdviceKind::design || field.limit() == name_of(Limit::stake)) return {};
  if (field.kind() == becomes) return {{"relieved", {field}}};
  if (field.kind() != rises && field.kind() != falls) return {};
  return {{"10 times", moderated({field}, 10)},
          {.name = "1000 times", .change = moderated({field}, 1000), .steps = 1.5}};
}

Setting constant_setting(std::string name, SettingValues values) {
  return {std::move(name), [kept = std::move(values)](const Draft&) { return kept; }};
}

}  // namespace

std::vector<Setting> settings_of(const WrittenSize& size) {
  std::vector<Setting> settings = setting_table();
  for (const FieldChange& parts : multipliers_of(size.config))
    settings.insert(std::ranges::find(settings, "exchange", &Setting::name),
                    constant_setting(config::pointer_of(parts.path), server_values(parts)));
  for (const FieldChange& field : size.reliefs) {
    const std::string name = config::pointer_of(field.path);
    const bool has_row = name == "/protocol/deadline" || name == "/exchange/wait";
    if (field.kind() == config::Relief::Kind::shortens && !has_row)
      settings.push_back({name, [&field](const Draft& draft) { return time_limit_values(draft, field); }});
    if (SettingValues values = described_values(field); !values.empty())
      settings.push_back(constant_setting(name, std::move(values)));
  }
  const Change levelling = levellings_of(size.config, kLargestPurchase).to_typical;
  settings.push_back(
      constant_setting("levelling", {{.name = "typical", .change = levelling, .role = DesignRole::levelling}}));
  return settings;
}

std::string_view words_of_setting(const config::Override& field) {
  const std::string value = field.value.is_string() ? field.value.string() : config::to_json(field.value);
  const std::string assignment = config::pointer_of(field.path) + "=" + value;
  for (const Setting& setting : setting_table())
    for (const auto& [pattern, words] : setting.words)
      if (::fnmatch(pattern, assignment.c_str(), 0) == 0) return words;
  return {};
}

void Draft::add(const Change& change) {
  const std::vector<config::Override> set = overrides_of(change);
  set_.insert(set_.end(), set.begin(), set.end());
}

std::string_view Draft::chosen(const std::string& setting) const {
  const auto found = design_->values.find(setting);
  return found == design_->values.end() ? std::string_view{} : found->second;
}

const config::Value* Draft::changed(std::string_view pointer) const {
  if (set_.empty()) return nullptr;
  const auto found = std::ranges::find(set_, config::pointer_tokens(pointer), &config::Override::path);
  return found == set_.end() ? nullptr : &found->value;
}

bool Draft::has_shards() const {
  return changed("/task/shards") != nullptr || !written().task.make()->miners_hold_data();
}

double Draft::shards() const {
  if (const config::Value* const each = changed("/task/shards_per_miner"))
    return each->number() * static_cast<double>(written().miner_count());
  const config::Value* const all = changed("/task/shards");
  return all != nullptr ? all->number() : size_->run.shards;
}

std::optional<protocol::DispatchConfig> Draft::queue() const {
  if (changed("/protocol/dispatch") != nullptr) return std::nullopt;
  std::optional<protocol::DispatchConfig> rules = written().protocol.dispatch;
  if (const config::Value* const order = changed("/protocol/dispatch/queue")) {
    rules = rules.value_or(protocol::DispatchConfig{});
    for (const auto& [name, value] : enum_names(rules->queue))
      if (name == order->string()) rules->queue = value;
  }
  if (!rules) return rules;
  if (const config::Value* const chunk = changed("/protocol/dispatch/chunk"))
    rules->chunk = static_cast<std::uint64_t>(chunk->number());
  if (const config::Value* const heartbeat = changed("/protocol/dispatch/heartbeat"))
    rules->heartbeat = heartbeat->boolean();
  return rules;
}

bool Draft::has_deadline() const {
  const config::Value* const deadline = changed("/protocol/deadline");
  return deadline != nullptr ? !deadline->is_null() : written().protocol.deadline_s.has_value();
}

bool Draft::has_tree() const {
  const config::Value* const type = changed("/exchange/type");
  return type != nullptr ? type->string() == "tree" : written().exchange.is_tree();
}

Change set_fields(const config::FieldOptions& field,
                  std::initializer_list<std::pair<std::string_view, config::Value>> values) {
  Change change;
  for (const auto& [pointer, value] : values) {
    FieldChange& one = change.emplace_back(FieldChange{.path = config::pointer_tokens(pointer), .field = &field});
    one.set.push_back({one.path, value});
  }
  return change;
}

Change operator+(Change change, const Change& addition) {
  const std::size_t own = change.size();
  for (const FieldChange& field : addition)
    if (std::ranges::count(std::span{change}.first(own), field.path, &FieldChange::path) == 0) change.push_back(field);
  return change;
}

}  // namespace stakemine::study
