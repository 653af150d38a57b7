// SPDX-License-Identifier: Apache-2.0
#include "report/text/stress_words.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "report/answer/findings_of.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {

const stress::StressCell* fullest_cell(const StressReport& report) {
  const auto fullness = [](const stress::StressCell& cell) {
    const stress::BoundFigures& bounds = *cell.queues->bounds;
    return std::max(static_cast<double>(bounds.actor_most.value_or(0)) / static_cast<double>(bounds.actor_bound),
                    static_cast<double>(cell.queues->deepest) / static_cast<double>(bounds.mailbox_bound));
  };
  const stress::StressCell* fullest = nullptr;
  for (const stress::StressCell& cell : report.cells)
    if (cell.queues && cell.queues->bounds && (fullest == nullptr || fullness(cell) > fullness(*fullest)))
      fullest = &cell;
  return fullest;
}

const char* state_of_cell(const stress::StressCell& cell) {
  if (!cell.clean()) return "BROKEN";
  if (cell.interrupted) return "interrupted";
  return cell.is_out_of_time ? "out of time" : "clean";
}

std::string stress_text(const StressReport& report, Verbosity verbosity) {
  // The command stays on one line, so that it can be pasted.
  return result_text(findings_of(report), verbosity) +
         (report.replay_command.empty() ? "" : "To replay it: " + report.replay_command + "\n");
}

std::string describe_excess(const StressReport& report) {
  const stress::StressCell* const cell = fullest_cell(report);
  if (cell == nullptr || cell->queues->bounds->excess == stress::Waiting::Excess::none) return "";
  const stress::BoundFigures& bounds = *cell->queues->bounds;
  const bool is_actor = bounds.actor_most.value_or(0) > bounds.actor_bound;
  const auto [most, bound] = is_actor ? std::pair{*bounds.actor_most, bounds.actor_bound}
                                      : std::pair{cell->queues->deepest, bounds.mailbox_bound};
  return fmt::format("{}, so the bound of {} was exceeded by {}: {} waited {}, with a capacity of {}.",
                     bounds.excess == stress::Waiting::Excess::cycle
                         ? "The actors of this load send to each other in a cycle"
                         : "Timers expire even if a mailbox is full",
                     format_count(bound), format_count(most - bound), plural(most, "message"),
                     is_actor ? "for one actor" : "in one mailbox", format_count(bounds.capacity));
}

stress::NetworkCoverage sum_of_coverage(const stress::NetworkCoverage& a, const stress::NetworkCoverage& b) {
  return {a.runs + b.runs,
          a.rounds + b.rounds,
          a.late + b.late,
          a.duplicates + b.duplicates,
          a.overlapping + b.overlapping,
          a.most_pace > 0 && b.most_pace > 0 ? std::min(a.least_pace, b.least_pace) : a.least_pace + b.least_pace,
          std::max(a.most_pace, b.most_pace)};
}

std::string describe_surplus(const StressReport& report) {
  for (const stress::StressCell& cell : report.cells)
    if (const auto asked = cell.asked_messages; asked && cell.messages / 2 > *asked)
      return fmt::format("A test consists of whole {}, so it has sent more than the {} that you asked for.",
                         cell.coverage ? "runs" : "rounds", plural(*asked, "message"));
  return "";
}

std::vector<std::string> unchecked_parts(const StressReport& report) {
  std::vector<std::string> parts;
  for (const stress::StressCell& cell : report.cells)
    for (const std::string& part : cell.unchecked)
      if (std::ranges::find(parts, part) == parts.end()) parts.push_back(part);
  return parts;
}

std::vector<double> repeated_rates(const stress::StressCell& cell) {
  std::vector<double> rates;
  for (const stress::Repetition& repetition : cell.repetitions) rates.push_back(repetition.messages_a_second);
  return rates;
}

std::vector<double> repeated_latencies_s(const stress::StressCell& cell, std::size_t quantile) {
  std::vector<double> latencies_s;
  for (const stress::Repetition& repetition : cell.repetitions)
    if (repetition.corrected_s) latencies_s.push_back(repetition.corrected_s->at(quantile));
  return latencies_s;
}

std::optional<bool> differ_beyond_spread(std::span<const double> a, std::span<const double> b) {
  const auto interval_of = [](std::span<const double> values) {
    std::vector<double> logarithms;
    for (const double value : values)
      if (value > 0) logarithms.push_back(std::log(value));
    return statistics::student_interval(logarithms);
  };
  const auto of_a = interval_of(a), of_b = interval_of(b);
  if (!of_a || !of_b) return std::nullopt;
  return of_a->high < of_b->low || of_b->high < of_a->low;
}

}  // namespace stakemine::report
