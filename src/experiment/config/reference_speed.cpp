// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/reference_speed.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "config/distributions.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "input/text/known_units.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

struct SampledSpeed {
  double speed_flops = 0;
  double miners = 0;  // for which it stands
};

bool is_built_in_quantity(const config::Quantity& quantity) {
  return quantity.is_constant() || quantity.distribution().info().is_built_in;
}

// Draws the speeds of evenly spaced owners of a group. A population would take the memory of the whole network.
void sample_speeds(const MinerGroup& group, std::uint64_t seed, std::uint64_t first_owner,
                   std::vector<SampledSpeed>& speeds) {
  constexpr std::uint64_t kMaxSampled = 1001;
  const std::uint64_t owners = group.count.value_or(0);
  const std::uint64_t sampled = std::min(owners, group.speed.is_constant() ? 1 : kMaxSampled);
  const auto stakes = group.stake.value_or(1).make();
  const auto distribution = group.speed.make();
  const auto* const by_stake = dynamic_cast<const config::ByStake*>(distribution.get());
  for (std::uint64_t step = 0; step < sampled; ++step) {
    const std::uint64_t owner = step * owners / sampled;
    KeyedRandom of_speed{seed, Purpose::speed, first_owner + owner};
    KeyedRandom of_stake{seed, Purpose::stake, first_owner + owner};
    const double speed_flops = by_stake != nullptr ? by_stake->sample_at(stakes->sample(owner, of_stake), of_speed)
                                                   : distribution->sample(owner, of_speed);
    speeds.push_back({speed_flops, static_cast<double>(owners) / static_cast<double>(sampled)});
  }
}

// Returns nothing if a distribution is the user's code, which only a run may call.
std::optional<double> median_core_flops(const ExperimentConfig& config) {
  std::vector<SampledSpeed> speeds;
  std::uint64_t owners = 0;
  for (const MinerGroup& group : config.miners) {
    if (!is_built_in_quantity(group.speed) || !is_built_in_quantity(group.stake.value_or(1))) return std::nullopt;
    sample_speeds(group, config.seed, owners, speeds);
    owners += group.count.value_or(0);
  }
  std::ranges::sort(speeds, {}, &SampledSpeed::speed_flops);
  double faster = static_cast<double>(owners);
  for (const SampledSpeed& speed : speeds) {
    faster -= speed.miners;
    if (2 * faster <= static_cast<double>(owners)) return speed.speed_flops;
  }
  return std::nullopt;
}

}  // namespace

bool states_work_as_time(const ExperimentConfig& config) {
  if (const auto* const task = config.task.options_as<tasks::TimingTask::Options>()) return task->step_time_s > 0.0;
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || !task->shard_time_s) return false;
  return !task->shard_time_s->is_constant() || task->shard_time_s->constant() > 0;
}

bool lacks_reference_speed(const ExperimentConfig& config) {
  constexpr double kMaxFactor = 10;
  constexpr double kDefault_flops = tasks::TimingTask::kDefaultSpeed_flops;
  if (!states_work_as_time(config) || is_written(config, "/task/reference_speed")) return false;
  const double median_flops = median_core_flops(config).value_or(kDefault_flops);
  return median_flops > kMaxFactor * kDefault_flops || kMaxFactor * median_flops < kDefault_flops;
}

void check_reference_speed(const ExperimentConfig& config) {
  if (!lacks_reference_speed(config)) return;
  const bool has_steps = config.task.options_as<tasks::TimingTask::Options>() != nullptr;
  throw UserError(fmt::format(
      R"({0}: /task/{1}: holds at 1 Gflop/s, but the median miner has {2}; in "task", write "reference_speed": "{2}" )"
      R"(if the time was measured on such a miner, or "reference_speed": "1 Gflop/s")",
      config.file, has_steps ? "step_time" : "shard_time",
      config::format_rounded_quantity(median_core_flops(config).value_or(0), config::Dimension::speed)));
}

void check_reference_speed_of_base(const config::Value& base, const std::function<ExperimentConfig()>& read) {
  const config::Value* const task = base.find("task");
  if (task == nullptr || (task->find("shard_time") == nullptr && task->find("step_time") == nullptr)) return;
  std::optional<ExperimentConfig> config;
  try {
    config = read();
  } catch (const UserError&) {  // The study reports the mistakes that its cells still have.
    return;
  }
  check_reference_speed(*config);
}

}  // namespace stakemine::experiment
