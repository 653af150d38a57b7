// SPDX-License-Identifier: Apache-2.0
#include "study/scale/curve_checks.hpp"

#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A size without runs has the value 0.
FigureEstimate estimate_of_probes(std::span<const Probe> runs, FigureKind kind, const auto& figure) {
  std::vector<Observation> values;
  for (const Probe& run : runs) values.push_back({std::invoke(figure, run), values.size(), run.facts});
  return values.empty() ? FigureEstimate{} : estimate_figure({kind, {0, INFINITY}}, values);
}

// The useful work per second ranks the sizes under both strong and weak scaling.
FigureEstimate throughput_of_size(const ScaleStudy& study, std::uint64_t nodes, Probes& probes) {
  return estimate_of_probes(probes.run_seeds(nodes, study.repetitions(nodes)), FigureKind::rate,
                            [](const Probe& run) { return run.work > 0 ? run.work / *run.round_s : 0; });
}

std::uint64_t best_size(const ScaleStudy& study, Probes& probes) {
  return std::ranges::max(study.sizes(), {},
                          [&](std::uint64_t nodes) { return throughput_of_size(study, nodes, probes).value; });
}

using Throughputs = std::map<std::uint64_t, double>;  // by the number of nodes

Throughputs::const_iterator highest_throughput(const Throughputs& known) {
  return std::ranges::max_element(known, {}, &Throughputs::value_type::second);
}

// Halves the gaps on both sides of the best size, on a logarithmic scale.
std::vector<std::uint64_t> middles_around_best(const Throughputs& known) {
  constexpr double kLeastDistance = 1.2;  // The curve is flat at its peak, so a nearer size is just as good.
  std::vector<std::uint64_t> middles;
  const auto best = highest_throughput(known), end = std::ranges::next(best, 2, known.end());
  for (auto below = std::ranges::prev(best, 1, known.begin()); std::next(below) != end; ++below) {
    const auto low = static_cast<double>(below->first), high = static_cast<double>(std::next(below)->first);
    const double middle = std::round(with_digits(std::sqrt(low * high), 2));
    // Throughput grows at most in proportion to the nodes, unless the smaller size does no work at all.
    const bool may_win = below->second == 0 ? best->second > 0 : below->second * middle / low > best->second;
    if (may_win && middle >= kLeastDistance * low) middles.push_back(static_cast<std::uint64_t>(middle));
  }
  return middles;
}

// Parabolic interpolation through the best size and its neighbours, on logarithmic scales (Brent 1973). Absent at an
// end of the curve, and beside a cliff, which is no parabola.
std::optional<std::uint64_t> vertex_around_best(const Throughputs& known) {
  constexpr double kCliff = 1.2;  // If one link limits all nodes, the slope is -1.
  const auto best = highest_throughput(known);
  if (best == known.begin() || std::next(best) == known.end()) return std::nullopt;
  const auto nodes = static_cast<double>(best->first);
  const auto distance_and_slope = [&](Throughputs::const_iterator other) {
    const double distance = std::log(static_cast<double>(other->first) / nodes);
    return std::pair{distance, std::log(other->second / best->second) / distance};
  };
  const auto [left, rise] = distance_and_slope(std::prev(best));
  const auto [right, fall] = distance_and_slope(std::next(best));
  if (rise <= fall || std::max(rise, -fall) > kCliff) return std::nullopt;
  const double vertex = (rise * right - fall * left) / (2 * (rise - fall));
  return static_cast<std::uint64_t>(std::round(with_digits(nodes * std::exp(vertex), 2)));
}

std::uint64_t best_size_between(const ScaleStudy& study, Probes& probes) {
  Throughputs known;
  const auto measure = [&](std::uint64_t nodes) { known[nodes] = throughput_of_size(study, nodes, probes).value; };
  std::ranges::for_each(study.sizes(), measure);
  for_each_together(middles_around_best(known), measure);
  if (const std::optional<std::uint64_t> vertex = vertex_around_best(known)) {
    measure(*vertex);
  } else if (highest_throughput(known)->first != study.sizes().back()) {
    for_each_together(middles_around_best(known), measure);
  }
  return highest_throughput(known)->first;
}

}  // namespace

std::map<std::uint64_t, std::shared_ptr<const LongRun>> repeat_sizes(const ScaleStudy& study, Probes& probes) {
  std::map<std::uint64_t, std::shared_ptr<const LongRun>> found;
  if (target_of(study)) return found;
  const auto repeat = [&](std::uint64_t nodes) { found[nodes] = probes.long_run(nodes, study.repetitions(nodes)); };
  for_each_together(std::array{study.sizes().back(), best_size(study, probes)}, repeat);
  if (std::ranges::any_of(found, [](const auto& one) { return one.second != nullptr && one.second->misleads(); }))
    for_each_together(study.sizes(), repeat);
  return found;
}

std::optional<PeakSize> seek_peak(const ScaleStudy& study, const LimitSearch& search, Probes& probes) {
  const std::uint64_t rival = best_size(study, probes), nodes = best_size_between(study, probes);
  const std::uint64_t seeds = study.repetitions(nodes);
  const std::vector<Probe> runs = probes.run_seeds(nodes, seeds);
  const FigureEstimate own = throughput_of_size(study, nodes, probes), best = throughput_of_size(study, rival, probes);
  if (runs.empty() || best.value <= 0 || !is_clearly_more(own, best)) return std::nullopt;
  const auto useful = [](std::span<const Probe> all) {
    return estimate_of_probes(all, FigureKind::plain, &Probe::useful_share).value;
  };
  if (shortfall_of(useful(runs), useful(probes.run_seeds(rival, study.repetitions(rival)))) > kToleratedShortfall)
    return std::nullopt;

  const auto in_long_run = [&](std::uint64_t size, const std::shared_ptr<const LongRun>& longer) {
    return throughput_of_size(study, size, probes).value * (longer != nullptr ? longer->throughput_factor() : 1);
  };
  const double later = in_long_run(nodes, probes.long_run(nodes, seeds));
  for (const SizeLimits& size : search.sizes)
    if (in_long_run(size.nodes, size.long_run) >= later) return std::nullopt;
  const FigureEstimate round =
      estimate_of_probes(runs, FigureKind::plain, [](const Probe& run) { return *run.round_s; });
  return PeakSize{nodes, round.value, round.interval, own.value / best.value};
}

}  // namespace stakemine::study
