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

std::optional<std::uint64_t> fitted_peak(const ScaleFits& fits, std::span<const std::uint64_t> sizes) {
  constexpr double kLeastDistance = 1.1;  // The curve is flat at its peak, so a nearer size is just as good.
  if (!fits.universal.law || !fits.universal.law->peak_nodes) return std::nullopt;
  const double peak = std::round(with_digits(fits.universal.law->peak_nodes->value, 2));
  const auto encloses_peak = [&](std::uint64_t below, std::uint64_t above) {
    return kLeastDistance * static_cast<double>(below) < peak && kLeastDistance * peak < static_cast<double>(above);
  };
  if (std::ranges::adjacent_find(sizes, encloses_peak) == sizes.end()) return std::nullopt;
  return static_cast<std::uint64_t>(peak);
}

std::optional<PeakSize> try_peak(const ScaleStudy& study, std::uint64_t nodes, const LimitSearch& search,
                                 Probes& probes) {
  const std::uint64_t rival = best_size(study, probes), seeds = study.repetitions(nodes);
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
