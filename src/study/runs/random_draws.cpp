// SPDX-License-Identifier: Apache-2.0
#include "study/runs/random_draws.hpp"

#include "stakemine/config/json_writer.hpp"
#include "stakemine/config/python_name.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/stake/weighting.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "tasks/draw_lengths.hpp"
#include "tasks/own/own_work_task.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

namespace stakemine::study {
namespace {

// The members of families that draw nothing themselves. The rules of allocation are judged separately.
constexpr auto kMembersWithoutDraws = std::to_array<std::string_view>(
    {"synthetic",  "timing", "constant",      "zipf",           "by_stake",    "explicit", "csv",        "none",
     "honest",     "star",   "regions",       "graph",          "full_mesh",   "drawn",    "window",     "trace",
     "polynomial", "hinge",  "hub",           "all_gather",     "all_reduce",  "tree",     "top_k",      "quantize",
     "sign",       "cast",   "stake",         "power",          "capped",      "equal",    "collateral", "mean",
     "work",       "weight", "nominal_speed", "measured_speed", "capped_share"});

// Looks at each member of a family that a config names, and at the scatter of "by_stake".
class RandomMemberFinder final : public config::JsonWriter {
 public:
  explicit RandomMemberFinder(std::string_view allocation_rule) : allocation_rule_(allocation_rule) {}
  [[nodiscard]] bool has_found() const { return has_found_; }
  [[nodiscard]] bool has_own_rule() const { return has_own_rule_; }
  [[nodiscard]] bool has_python() const { return has_python_; }

  void choice(const config::ChosenMember& chosen) override {
    if (chosen.family != &tasks::Task::family() && !chosen.member->is_built_in) has_own_rule_ = true;
  }
  void key(std::string_view name) override {
    is_at_type_ = name == "type";
    is_at_scatter_ = name == "sigma";
  }
  void string(std::string_view name) override {
    if (name.ends_with(config::kPythonMark)) has_python_ = true;
    if (is_at_type_ && name != allocation_rule_ && std::ranges::count(kMembersWithoutDraws, name) == 0)
      has_found_ = true;
  }
  void begin_object() override {}
  void end_object() override {}
  void begin_array() override {}
  void end_array() override {}
  void null() override {}
  void boolean(bool /*value*/) override {}
  void integer(std::int64_t value) override { number(static_cast<double>(value)); }
  void unsigned_integer(std::uint64_t value) override { number(static_cast<double>(value)); }
  void number(double value) override { has_found_ = has_found_ || (is_at_scatter_ && value > 0); }

 private:
  std::string_view allocation_rule_;
  bool is_at_type_ = false, is_at_scatter_ = false, has_found_ = false, has_own_rule_ = false, has_python_ = false;
};

bool draws_faults(const network::FaultsConfig& faults) {
  const auto is_uncertain = [](double rate) { return rate > 0 && rate < 1; };
  const auto strikes_by_chance = [&](const auto& fault) {
    return is_uncertain(fault.rate) || std::ranges::any_of(fault.windows, is_uncertain, &network::FaultWindow::rate);
  };
  return strikes_by_chance(faults.loss) || strikes_by_chance(faults.duplicates) || faults.reordering.rate > 0 ||
         !faults.reordering.windows.empty() ||
         std::ranges::any_of(faults.churn, is_uncertain, &network::ChurnConfig::share);
}

// These protocols choose by lot among equal stakes or simultaneous arrivals.
bool draws_among_ties(const protocol::ProtocolConfig& protocol) {
  return protocol.is_asynchronous() || protocol.quorum || protocol.over_provisioning > 0 ||
         protocol.replication.copies > 1 || protocol.reassign > 0 || protocol.dispatch;
}

bool keeps_weights(const experiment::ExperimentConfig& config) {
  const incentive::IncentivesConfig& pay = config.incentives;
  return !pay.compound && !pay.slashing && pay.withdrawals.empty() && config.faults.churn.empty() &&
         config.allocation_or_default().speed_source() != stake::SpeedSource::measured;
}

// Returns the shards that the coordinator divides in a round; 0 if the miners hold the data.
std::uint64_t divided_shards(const experiment::ExperimentConfig& config) {
  if (const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>())
    return tasks::shards_of(*task, config.miner_count());
  return config.task.options_as<tasks::TimingTask::Options>()->shards.value_or(0);
}

// A random rule of allocation has nothing to draw if each miner's quota is a whole number of shards.
bool has_whole_quotas(const experiment::ExperimentConfig& config, double shards) {
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const bool by_stake = allocation.weighting.is<stake::StakeWeighting>();
  if ((!by_stake && !allocation.weighting.is<stake::EqualWeighting>()) ||
      allocation.speed != stake::SpeedSource::none || !keeps_weights(config) || !config.incentives.delegation.empty())
    return false;
  const auto weight_of = [&](const experiment::MinerGroup& group) -> double {
    if (!by_stake) return 1;
    const config::Quantity stake = group.stake.value_or(1.0);
    return stake.is_constant() ? stake.constant() / static_cast<double>(group.identities) : NAN;
  };
  double total = 0;
  for (const experiment::MinerGroup& group : config.miners)
    total += static_cast<double>(group.nodes()) * weight_of(group);
  return std::ranges::all_of(config.miners, [&](const experiment::MinerGroup& group) {
    const double quota = shards * weight_of(group) / total;
    return quota == std::floor(quota);
  });
}

}  // namespace

bool has_own_rule(const experiment::ExperimentConfig& config) {
  RandomMemberFinder members{""};
  experiment::write_config(config, members);
  return members.has_own_rule();
}

bool has_users_code(const experiment::ExperimentConfig& config) {
  RandomMemberFinder members{""};
  experiment::write_config(config, members);
  return members.has_own_rule() || members.has_python() || tasks::runs_users_code(config.task);
}

bool has_random_draws(const experiment::ExperimentConfig& config) {
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const auto takes_random_rows = [](const experiment::MinerGroup& group) { return group.rows.first_place.has_value(); };
  const bool is_known_task = config.task.is<tasks::SyntheticTask>() || config.task.is<tasks::TimingTask>();
  if (!is_known_task || config.runtime.clock == experiment::Clock::wall || config.privacy ||
      !config.validators.empty() || draws_faults(config.faults) ||
      std::ranges::any_of(config.miners, takes_random_rows))
    return true;
  RandomMemberFinder members{allocation.rule.name()};
  experiment::write_config(config, members);
  if (members.has_found() || members.has_own_rule() || members.has_python()) return true;

  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task != nullptr && (task->work_distribution || task->size_distribution ||
                          (task->shard_time_s && !task->shard_time_s->is_constant())))
    return true;  // Miners get unequal shards in a random order.
  if (draws_among_ties(config.protocol)) return true;
  const auto shards = static_cast<double>(divided_shards(config));
  return shards > 0 && allocation.rule.make()->is_random() && !has_whole_quotas(config, shards);
}

// The first round of the task "timing", of TCP and of miners with their own clocks may differ from the later ones.
bool has_alike_rounds(const experiment::ExperimentConfig& config) {
  return config.task.is<tasks::SyntheticTask>() && !config.faults.any() && keeps_weights(config) &&
         !config.exchange.has_own_clocks() && !config.exchange.compresses_downloads() &&
         config.network.make()->tcp() == nullptr && !has_random_draws(config);
}

}  // namespace stakemine::study
