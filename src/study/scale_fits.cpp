// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/scale.hpp"

#include "study/judge/advice_check.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <cmath>
#include <map>
#include <numbers>
#include <set>
#include <utility>

namespace stakemine::study {
namespace {

constexpr double kCostSpan = 1000, kLeastNodes = 100;

ScalingKind kind_of(std::span<const statistics::ScalingPoint> work) {
  constexpr double kAlike = 0.1;
  const auto [smallest, largest] = std::ranges::minmax_element(work, {}, &statistics::ScalingPoint::nodes);
  if (work.empty() || smallest->nodes == largest->nodes) return ScalingKind::mixed;
  const double growth = std::log(largest->value / smallest->value) / std::log(largest->nodes / smallest->nodes);
  if (std::abs(growth - 1) < kAlike) return ScalingKind::weak;
  return std::abs(growth) < kAlike ? ScalingKind::strong : ScalingKind::mixed;
}

// Work that is lost belongs to the job too.
double assigned_flop(const TrialRecord& record) {
  const std::optional<Probe> run = probe_of(record);
  if (run && run->useful_shards > 0.0 && run->useful_flop) return run->shards * *run->useful_flop / *run->useful_shards;
  return record.figure("work_flop").value_or(0);
}

// Seeds that give the same result are one observation, and must not narrow the intervals.
std::vector<statistics::ScalingPoint> distinct_observations(const std::vector<statistics::ScalingPoint>& points) {
  std::set<std::pair<double, double>> seen;
  std::vector<statistics::ScalingPoint> distinct;
  for (const statistics::ScalingPoint& point : points)
    if (point.value > 0 && seen.emplace(point.nodes, point.value).second) distinct.push_back(point);
  return distinct;
}

// \param logarithms [sizes][seeds] of the median miner's speed.
bool differ_by_size(const std::map<double, std::vector<double>>& logarithms) {
  std::vector<double> means;
  for (const auto& [nodes, of_seeds] : logarithms) means.push_back(statistics::mean(of_seeds));
  return !means.empty() && std::ranges::max(means) - std::ranges::min(means) > std::numbers::ln2;
}

}  // namespace

ScaleFits fit_scale(const ScaleStudy& study, std::span<const TrialRecord> records) {
  std::vector<statistics::ScalingPoint> speed_ups, flop, shards;
  std::vector<std::map<double, std::vector<double>>> times(study.threads().size());  // [threads] real times by size
  std::map<double, std::vector<double>> log_medians;
  const auto largest = static_cast<double>(study.sizes().back());
  for (const TrialRecord& record : records) {
    if (!record.failure.empty() || record.trial >= study.grid_trials()) continue;
    const std::uint64_t cell = study.trial(record.trial).cell;
    const auto nodes = static_cast<double>(study.cell(cell).nodes);
    const bool is_timed = record.cost.cpu_s || study.trial(record.trial).repetition == 0;
    if (nodes >= kLeastNodes && nodes * kCostSpan >= largest && record.cost.wall_s > 0 && is_timed)
      times[cell % times.size()][nodes].push_back(record.cost.wall_s);
    // Simulated times do not depend on the number of threads, so only runs with the first number are used.
    if (cell % times.size() != 0) continue;
    speed_ups.push_back({nodes, record.figure("speed_up").value_or(0)});
    const double work = record.figure("work_flop").value_or(0);
    const double alone_s = speed_ups.back().value * record.figure("round_time_s").value_or(0);
    if (work > 0 && alone_s > 0) log_medians[nodes].push_back(std::log(work / alone_s));
    flop.push_back({nodes, assigned_flop(record)});
    shards.push_back({nodes, record.figure("shards").value_or(0)});
  }
  for (auto* const points : {&speed_ups, &flop, &shards}) *points = distinct_observations(*points);
  ScaleFits fits;
  fits.kind = kind_of(flop.empty() ? shards : flop);
  // An asynchronous round has a fixed number of updates. If each keeps its work, the job grows with the nodes.
  if (study.base().protocol.is_asynchronous() && fits.kind == ScalingKind::strong) fits.kind = ScalingKind::weak;
  fits.universal = statistics::fit_universal_scalability(speed_ups);
  fits.amdahl = statistics::fit_amdahl(speed_ups);
  fits.has_unlike_medians = differ_by_size(log_medians);
  if (constexpr const char* kWhy = "the median miner differs between the sizes"; fits.has_unlike_medians) {
    fits.universal = {{}, kWhy};
    fits.amdahl = {{}, kWhy};
  }
  for (const auto& by_size : times) {
    // Medians, because other programs on the machine can make some runs much slower.
    std::vector<statistics::ScalingPoint> costs;
    for (const auto& [nodes, seconds] : by_size) costs.push_back({nodes, statistics::median(seconds)});
    fits.cost_growth.push_back(statistics::fit_power_law(costs));
  }
  return fits;
}

std::vector<LimitGain> gains_without_limits(const ScaleStudy& study, std::span<const TrialRecord> records) {
  std::map<std::uint64_t, double> usual_s, usual_flop;  // by repetition
  std::map<Limit, std::vector<double>> factors;
  for (const TrialRecord& record : records) {
    if (!record.failure.empty() || record.trial >= study.trial_count()) continue;
    const Trial trial = study.trial(record.trial);
    const ScaleStudy::Cell cell = study.cell(trial.cell);
    const double time_s = record.figure("round_time_s").value_or(0);
    const std::optional<Probe> run = probe_of(record);
    if (cell.nodes != study.sizes().back() || time_s <= 0 || (run && run->work == 0)) continue;
    // Under a deadline, a limit costs work instead of time.
    const double work = run ? run->work : record.figure("work_flop").value_or(0);
    if (!cell.without) {
      usual_s[trial.repetition] = time_s;
      usual_flop[trial.repetition] = work;
    } else if (const auto usual = usual_s.find(trial.repetition); usual != usual_s.end()) {
      const double before = usual_flop[trial.repetition];
      factors[*cell.without].push_back(usual->second / time_s * (before > 0 && work > 0 ? work / before : 1));
    }
  }
  const experiment::ExperimentConfig largest = base_of_size(study, study.sizes().back());
  std::vector<LimitGain> gains;
  for (const auto& [limit, values] : factors)
    gains.push_back({std::string{name_of(limit)}, mean_of_factors(values), changes_without(limit, largest)});
  std::ranges::stable_sort(gains, std::greater<>{}, [](const LimitGain& gain) { return gain.factor.value; });
  return gains;
}

}  // namespace stakemine::study
