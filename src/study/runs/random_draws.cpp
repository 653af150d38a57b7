// SPDX-License-Identifier: Apache-2.0
#include "study/runs/random_draws.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/stake/weighting.hpp"

#include "config/python_name.hpp"
#include "tasks/draw_lengths.hpp"
#include "tasks/own/own_work_task.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

namespace stakemine::study {
namespace {

// The values of a config's "type" keys that are known to draw no random numbers themselves. Each names a member of a
// family, such as a task or a network. The rules of allocation are judged separately.
constexpr auto kMembersWithoutDraws = std::to_array<std::string_view>(
    {"synthetic",  "timing", "constant",      "zipf",           "by_stake",    "explicit", "csv",        "none",
     "honest",     "star",   "regions",       "graph",          "full_mesh",   "drawn",    "window",     "trace",
     "polynomial", "hinge",  "hub",           "all_gather",     "all_reduce",  "tree",     "top_k",      "quantize",
     "sign",       "cast",   "stake",         "power",          "capped",      "equal",    "collateral", "mean",
     "work",       "weight", "nominal_speed", "measured_speed", "capped_share"});

// Receives a config as a JSON writer does, but writes nothing. It notes whether the config names a member of a family
// that may draw random numbers, a user's own rule, or Python code. A scatter of "by_stake" also counts as random.
class RandomMemberFinder final : public config::JsonWriter {
 public:
  /// \param ignored_type does not count for has_random_member().
  explicit RandomMemberFinder(std::string_view ignored_type = "") : ignored_type_(ignored_type) {}
  [[nodiscard]] bool has_random_member() const { return has_random_member_; }
  [[nodiscard]] bool has_own_rule() const { return has_own_rule_; }
  [[nodiscard]] bool has_python() const { return has_python_; }

  void choice(const config::ChosenMember& chosen) override {
    const bool is_task = chosen.family == &tasks::Task::family();
    if (!is_task && !chosen.member->is_built_in) has_own_rule_ = true;
  }
  void key(std::string_view name) override {
    is_at_type_ = name == "type";
    is_at_scatter_ = name == "sigma";
  }
  void string(std::string_view name) override {
    if (name.ends_with(config::kPythonMark)) has_python_ = true;
    if (!is_at_type_ || name == ignored_type_) return;
    const bool may_draw = std::ranges::count(kMembersWithoutDraws, name) == 0;
    if (may_draw) has_random_member_ = true;
  }
  void begin_object() override {}
  void end_object() override {}
  void begin_array() override {}
  void end_array() override {}
  void null() override {}
  void boolean(bool /*value*/) override {}
  void integer(std::int64_t value) override { number(static_cast<double>(value)); }
  void unsigned_integer(std::uint64_t value) override { number(static_cast<double>(value)); }
  void number(double value) override {
    if (is_at_scatter_ && value > 0) has_random_member_ = true;
  }

 private:
  std::string_view ignored_type_;
  bool is_at_type_ = false;     // whether the last key was "type"
  bool is_at_scatter_ = false;  // whether it was "sigma"
  bool has_random_member_ = false;
  bool has_own_rule_ = false;
  bool has_python_ = false;
};

// Whether a fault strikes by chance. Loss, duplicates and churn are certain at a rate of 0 or 1. Any reordering is
// random.
bool draws_faults(const network::FaultsConfig& faults) {
  const auto is_uncertain = [](double rate) { return rate > 0 && rate < 1; };
  const auto strikes_by_chance = [&](const auto& fault) {
    return is_uncertain(fault.rate) || std::ranges::any_of(fault.windows, is_uncertain, &network::FaultWindow::rate);
  };
  if (strikes_by_chance(faults.loss) || strikes_by_chance(faults.duplicates)) return true;
  if (faults.reordering.rate > 0 || !faults.reordering.windows.empty()) return true;
  return std::ranges::any_of(faults.churn, is_uncertain, &network::ChurnConfig::share);
}

// Whether the protocol chooses by lot among equal stakes or simultaneous arrivals.
bool draws_among_ties(const protocol::ProtocolConfig& protocol) {
  return protocol.is_asynchronous() || protocol.quorum || protocol.over_provisioning > 0 ||
         protocol.replication.copies > 1 || protocol.reassign > 0 || protocol.dispatch;
}

// Whether the weights by which the shards are divided stay the same in all rounds.
bool keeps_weights(const experiment::ExperimentConfig& config) {
  const incentive::IncentivesConfig& incentives = config.incentives;
  const bool changes_stakes = incentives.compound || incentives.slashing || !incentives.withdrawals.empty();
  if (changes_stakes || !config.faults.churn.empty()) return false;
  return config.allocation_or_default().speed_source() != stake::SpeedSource::measured;
}

// Returns the shards that the coordinator divides in a round; 0 if the miners hold the data. The task must be
// "synthetic" or "timing".
std::uint64_t divided_shards(const experiment::ExperimentConfig& config) {
  if (const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>())
    return tasks::shards_of(*task, config.miner_count());
  return config.task.options_as<tasks::TimingTask::Options>()->shards.value_or(0);
}

// Whether each miner's quota, its exact share of the shards, is known to be a whole number. A random rule of allocation
// then has nothing to draw.
bool has_whole_quotas(const experiment::ExperimentConfig& config, double shards) {
  // Give up unless the weights are equal or the plain stakes, and never change. Only then are the quotas known.
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const bool by_stake = allocation.weighting.is<stake::StakeWeighting>();
  if (!by_stake && !allocation.weighting.is<stake::EqualWeighting>()) return false;
  if (allocation.speed != stake::SpeedSource::none) return false;
  if (!keeps_weights(config) || !config.incentives.delegation.empty()) return false;

  const auto weight_of_miner = [&](const experiment::MinerGroup& group) -> double {
    if (!by_stake) return 1;
    const config::Quantity stake = group.stake.value_or(1.0);
    if (!stake.is_constant()) return NAN;  // No quota is then a whole number.
    // An owner splits its stake among its identities, each of which is a miner.
    return stake.constant() / static_cast<double>(group.identities);
  };
  double total_weight = 0;
  for (const experiment::MinerGroup& group : config.miners)
    total_weight += static_cast<double>(group.nodes()) * weight_of_miner(group);

  const auto has_whole_quota = [&](const experiment::MinerGroup& group) {
    const double quota = shards * weight_of_miner(group) / total_weight;
    return quota == std::floor(quota);
  };
  return std::ranges::all_of(config.miners, has_whole_quota);
}

// Whether the task's shards may differ in work, size or time. The miners get such shards in a random order.
bool draws_unequal_shards(const experiment::ExperimentConfig& config) {
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr) return false;
  if (task->work_distribution || task->size_distribution) return true;
  return task->shard_time_s && !task->shard_time_s->is_constant();
}

}  // namespace

bool has_own_rule(const experiment::ExperimentConfig& config) {
  RandomMemberFinder members;
  experiment::write_config(config, members);
  return members.has_own_rule();
}

bool has_users_code(const experiment::ExperimentConfig& config) {
  RandomMemberFinder members;
  experiment::write_config(config, members);
  return members.has_own_rule() || members.has_python() || tasks::runs_users_code(config.task);
}

bool has_random_draws(const experiment::ExperimentConfig& config) {
  const stake::AllocationConfig allocation = config.allocation_or_default();

  // Look for features that count as random by themselves.
  const bool is_known_task = config.task.is<tasks::SyntheticTask>() || config.task.is<tasks::TimingTask>();
  if (!is_known_task) return true;
  if (config.runtime.clock == experiment::Clock::wall) return true;
  if (config.privacy || !config.validators.empty()) return true;
  if (draws_faults(config.faults)) return true;
  // A group has a `first_place` if it takes the rows of a file or list in a random order.
  const auto takes_random_rows = [](const experiment::MinerGroup& group) { return group.rows.first_place.has_value(); };
  if (std::ranges::any_of(config.miners, takes_random_rows)) return true;

  // Look at each member of a family that the config names, except for the rule of allocation.
  RandomMemberFinder members{allocation.rule.name()};
  experiment::write_config(config, members);
  if (members.has_random_member() || members.has_own_rule() || members.has_python()) return true;

  // Look at how the shards are assigned.
  if (draws_unequal_shards(config) || draws_among_ties(config.protocol)) return true;
  const auto shards = static_cast<double>(divided_shards(config));
  const bool has_random_allocation = shards > 0 && allocation.rule.make()->is_random();
  return has_random_allocation && !has_whole_quotas(config, shards);
}

bool has_alike_rounds(const experiment::ExperimentConfig& config) {
  // Accept only the task "synthetic". With another task, even "timing", the first round may differ from later ones.
  if (!config.task.is<tasks::SyntheticTask>()) return false;
  // Rule out faults, and changes of the weights by which the shards are divided.
  if (config.faults.any() || !keeps_weights(config)) return false;
  // Rule out what makes the first round special: miners with their own clocks, and compressed downloads (the first one
  // is the whole model). TCP does not, because each connection begins with the window of a usual round.
  if (config.exchange.has_own_clocks() || config.exchange.compresses_downloads()) return false;
  // A coordinator that needs time for each message begins with another miner in each round.
  if (config.protocol.message_time_s.value_or(0) > 0) return false;
  return !has_random_draws(config);
}

}  // namespace stakemine::study
