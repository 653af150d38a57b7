// SPDX-License-Identifier: Apache-2.0
#include "report/answer/long_run_words.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string drift_warning(const NamedLongRun& named, double rounds, std::string_view rounds_option,
                          double round_unit_s) {
  const study::LongRun& run = *named.run;
  const std::string with = named.name.empty() ? "" : " with " + named.name;
  if (run.lacks_memory) return fmt::format("no longer run{} was made, for lack of memory: {}", with, run.failure);
  if (!run.failure.empty()) return fmt::format("a longer run{} has failed: {}", with, run.failure);
  std::vector<std::string> figures;
  for (const study::FigureDrift& drift : run.figures) {
    const bool decides = named.changes_verdict && std::abs(drift.factor() - 1) > study::kLeastDifference;
    const Clause value =
        in_time_unit(number_cell(drift.path, drift.long_value), drift.path == "round_s" ? round_unit_s : 0);
    const std::string text = fmt::format("{} is {}", head_of_figure(drift.path), value.text);
    if ((drift.misleads || drift.breaks_condition || decides) && std::ranges::count(figures, text) == 0)
      figures.push_back(text);
  }
  if (figures.empty()) return {};
  return fmt::format("warm-up distorts the result{}: over {} instead of {}, {}; for a network that keeps running, {}",
                     with, format_duration(run.long_length.time_s), format_duration(run.short_length.time_s),
                     listed_words(figures), say(rounds_option, fmt::format("{:.0f}", rounds)).text);
}

// If the longer runs break a limit on the round time, the study's next answer will be a faster network. That network
// needs more rounds to cover the same simulated time.
double rounds_to_advise(const study::LongRun& run) {
  double rounds = run.long_length.rounds;
  if (run.drift_of("round_s").breaks_condition) rounds *= std::max(1.0, run.drift_of("round_s").factor());
  return study::with_digits(rounds, 2);
}

}  // namespace

Clause unsettled_outages(const study::LongRun& run) {
  if (!run.missed_horizon_s) return {};
  return say("Only the first {} were tested; the outages need {} to show their full effect.",
             format_duration(run.long_length.time_s), format_duration(*run.missed_horizon_s));
}

bool add_long_runs(Findings& findings, const std::vector<NamedLongRun>& runs, std::string_view rounds_option,
                   double round_unit_s) {
  double rounds = 0;
  const study::LongRun* shortest = nullptr;
  for (const NamedLongRun& named : runs) {
    if (named.run == nullptr) continue;
    rounds = std::max(rounds, rounds_to_advise(*named.run));
    if (named.run->missed_horizon_s &&
        (shortest == nullptr || named.run->long_length.time_s < shortest->long_length.time_s))
      shortest = named.run.get();
  }
  if (shortest != nullptr) findings.add("start", FindingRank::basis, unsettled_outages(*shortest));
  std::string warning;
  for (const NamedLongRun& named : runs)
    if (named.run != nullptr && warning.empty()) warning = drift_warning(named, rounds, rounds_option, round_unit_s);
  findings.add_warning("warm_up", warning);
  return !warning.empty();
}

}  // namespace stakemine::report
