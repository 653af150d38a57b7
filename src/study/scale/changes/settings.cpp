// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/settings.hpp"

#include "stakemine/config/changes.hpp"

#include "study/scale/changes/levelling.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

constexpr std::array kTimeLimitsWithRow{"/protocol/deadline",         "/exchange/wait",
                                        "/consensus/rating_deadline", "/protocol/asynchronous/longest_retry",
                                        "/consensus/quorum/timeout",  "/consensus/quorum/leader/timeout",
                                        "/consensus/timeout",         "/consensus/leader/timeout"};

// A row sees the values of the rows above it.
const std::vector<Setting>& setting_table() {
  static const std::vector<Setting> kTable{
      {"shards", shard_values},
      {"weighting", weighting_values},
      {"rounding", rounding_values},
      {"matched steps", matched_step_values},
      {"queue", queue_values},
      {"chunk", chunk_values},
      {"factor", factor_values},
      {"stealing", stealing_values},
      {"prefetch", prefetch_values},
      {"backups", backup_values},
      {"per core", per_core_values},
      {"exchange", exchange_values},
      {"tree order", tree_order_values},
      {"sums", sum_values},
      {"retransmission", retransmission_values},
      {"deadline", deadline_values},
      {"heartbeats", heartbeat_values},
      {"probe", probe_values},
      {"pieces", piece_values},
      {"retries", retry_values},
      {"longest retry", longest_retry_values},
      {"wait", wait_values},
      {"rating deadline", rating_deadline_values},
      {"vote timeout", vote_timeout_values},
      {"leader timeout", leader_timeout_values},
      {"shared links", shared_link_values},
      {"compression", compression_values},
      {"quorum", quorum_values},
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
    if (field.kind() == config::Relief::Kind::shortens && std::ranges::count(kTimeLimitsWithRow, name) == 0)
      settings.push_back({name, [&field](const Draft& draft) { return time_limit_values(draft, field); }});
    if (SettingValues values = described_values(field); !values.empty())
      settings.push_back(constant_setting(name, std::move(values)));
  }
  const Change levelling = levellings_of(size.config, kLargestPurchase).to_typical;
  settings.push_back(
      constant_setting("levelling", {{.name = "typical", .change = levelling, .role = DesignRole::levelling}}));
  return settings;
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
