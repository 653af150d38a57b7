// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/side_effects.hpp"

#include "experiment/summary/warning_kinds.hpp"
#include "study/judge/harms.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

FiguresOfRuns figures_of_probes(std::span<const Probe> runs) {
  FiguresOfRuns figures;
  for (const Probe& run : runs) figures.emplace_back(run.key_figures);
  return figures;
}

bool is_of_time(const Harm& harm) {
  return harm.figure == "round_s";
}

// Lists the figures other than the time in which `runs` are clearly worse than `rival`.
// Both have the same size and seeds, as RivalKind::unchanged requires.
std::vector<Harm> harms_beside_time(std::span<const Probe> runs, std::span<const Probe> rival) {
  std::vector<Harm> harms = harms_of(figures_of_probes(runs), figures_of_probes(rival), RivalKind::unchanged);
  std::erase_if(harms, is_of_time);
  return harms;
}

// Returns runs of a listed size as written that exist already: with a target those of the screening, else of the curve.
std::vector<Probe> runs_as_written(Designs& designs, std::uint64_t nodes) {
  Evaluator& evaluator = designs.evaluator();
  if (evaluator.scorer().has_target()) return designs.screen({nodes}).runs;
  return evaluator.on_curve(nodes, {});
}

// Lists the figures other than the time in which a promise is clearly worse than another listed size as written.
std::vector<HarmAgainstSize> harms_against_other_sizes(Designs& designs, const Promise& promise) {
  // Collect the other sizes. One that does no useful work is no alternative.
  std::vector<std::uint64_t> sizes;
  std::vector<std::vector<Probe>> runs_of_sizes;
  for (const std::uint64_t nodes : designs.study().sizes()) {
    std::vector<Probe> runs = runs_as_written(designs, nodes);
    if (nodes == promise.nodes) continue;
    const bool does_useful_work = !std::isinf(designs.evaluator().scorer().effective_time(runs));
    if (!does_useful_work) continue;
    sizes.push_back(nodes);
    runs_of_sizes.push_back(std::move(runs));
  }

  // Compare the promise with them. `rivals` holds views into `runs_of_sizes`.
  std::vector<FiguresOfRuns> rivals;
  for (const std::vector<Probe>& runs : runs_of_sizes) rivals.push_back(figures_of_probes(runs));
  std::vector<HarmAgainstSize> harms;
  for (const auto& [harm, rival_index] : largest_harms(figures_of_probes(promise.runs), rivals))
    if (!is_of_time(harm)) harms.push_back({harm, sizes[rival_index]});
  return harms;
}

double share_with_warning(const Evaluator& evaluator, std::span<const Probe> runs, const std::string& kind) {
  return mean_of_runs(runs, [&](const Probe& run) {
    const std::span<const experiment::RunNote> notes = evaluator.notes_of(run);
    return std::ranges::count(notes, kind, &experiment::RunNote::kind) > 0 ? 1.0 : 0.0;
  });
}

// Returns one note of each kind of warning that is much more frequent in `runs` than in those as written.
std::vector<experiment::RunNote> new_warnings_of(const Evaluator& evaluator, std::span<const Probe> runs,
                                                 std::span<const Probe> written) {
  constexpr double kMinRise = 0.5;  // in the share of the runs
  std::vector<experiment::RunNote> warnings;
  for (const Probe& run : runs) {
    for (const experiment::RunNote& note : evaluator.notes_of(run)) {
      const bool is_listed = std::ranges::count(warnings, note.kind, &experiment::RunNote::kind) > 0;
      if (is_listed || !experiment::warning_kind(note.kind).is_warning()) continue;
      const double share_after = share_with_warning(evaluator, runs, note.kind);
      const double share_before = share_with_warning(evaluator, written, note.kind);
      if (share_after - share_before >= kMinRise) warnings.push_back(note);
    }
  }
  return warnings;
}

}  // namespace

SideEffects side_effects_of(Designs& designs, const Promise& promise, std::span<const Probe> written) {
  SideEffects effects;
  effects.harms = harms_beside_time(promise.runs, written);

  // Find the benefits by the reverse comparison. Swap their means, so that `before` is the config as written again.
  effects.benefits = harms_beside_time(written, promise.runs);
  for (Harm& benefit : effects.benefits) std::swap(benefit.mean.before, benefit.mean.after);

  // Against the other sizes, list only the figures that are not yet among the harms.
  effects.harms_of_size = harms_against_other_sizes(designs, promise);
  std::erase_if(effects.harms_of_size, [&](const HarmAgainstSize& found) {
    return std::ranges::count(effects.harms, found.harm.figure, &Harm::figure) > 0;
  });
  if (!written.empty()) effects.new_warnings = new_warnings_of(designs.evaluator(), promise.runs, written);
  return effects;
}

}  // namespace stakemine::study
