// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/scale.hpp"

#include "study/probes.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

namespace stakemine::study {
namespace {

constexpr double kCostSpan = 1000, kLeastNodes = 100;

std::optional<double> value_of(const TrialRecord& record, ScaleMeasure measure) {
  const auto place = static_cast<std::size_t>(measure);
  return place < record.values.size() ? record.values[place] : std::nullopt;
}

// Simulated times do not depend on the number of threads, so only runs with the first number are used.
bool first_of_threads(const ScaleStudy& study, const TrialRecord& record) {
  return study.trial(record.trial).cell % study.threads().size() == 0;
}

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
  return value_of(record, ScaleMeasure::work_flop).value_or(0);
}

// Seeds that give the same result are one observation, and must not narrow the intervals.
std::vector<statistics::ScalingPoint> distinct_observations(const std::vector<statistics::ScalingPoint>& points) {
  std::set<std::pair<double, double>> seen;
  std::vector<statistics::ScalingPoint> distinct;
  for (const statistics::ScalingPoint& point : points)
    if (point.value > 0 && seen.emplace(point.nodes, point.value).second) distinct.push_back(point);
  return distinct;
}

}  // namespace

ScaleFits fit_scale(const ScaleStudy& study, std::span<const TrialRecord> records) {
  std::vector<statistics::ScalingPoint> speed_ups, flop, shards;
  std::vector<std::map<double, std::vector<double>>> times(study.threads().size());  // [threads] real times by size
  const auto largest = static_cast<double>(study.sizes().back());
  for (const TrialRecord& record : records) {
    if (!record.failure.empty() || record.trial >= study.grid_trials()) continue;
    const std::uint64_t cell = study.trial(record.trial).cell;
    const auto nodes = static_cast<double>(study.cell(cell).nodes);
    if (nodes >= kLeastNodes && nodes * kCostSpan >= largest && record.cost.wall_s > 0)
      times[cell % times.size()][nodes].push_back(record.cost.wall_s);
    if (!first_of_threads(study, record)) continue;
    speed_ups.push_back({nodes, value_of(record, ScaleMeasure::speed_up).value_or(0)});
    flop.push_back({nodes, assigned_flop(record)});
    shards.push_back({nodes, value_of(record, ScaleMeasure::shards).value_or(0)});
  }
  for (auto* const points : {&speed_ups, &flop, &shards}) *points = distinct_observations(*points);
  ScaleFits fits;
  fits.kind = kind_of(flop.empty() ? shards : flop);
  fits.universal = statistics::fit_universal_scalability(speed_ups);
  fits.amdahl = statistics::fit_amdahl(speed_ups);
  for (const auto& by_size : times) {
    // Medians, because other programs on the machine can make some runs much slower.
    std::vector<statistics::ScalingPoint> costs;
    for (const auto& [nodes, seconds] : by_size) costs.push_back({nodes, statistics::median(seconds)});
    fits.cost_growth.push_back(statistics::fit_power_law(costs));
  }
  return fits;
}

}  // namespace stakemine::study
