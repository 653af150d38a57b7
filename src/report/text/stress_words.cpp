// SPDX-License-Identifier: Apache-2.0
#include "report/text/stress_words.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/finding.hpp"

#include <algorithm>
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

std::string describe_waiting(const stress::StressCell& cell) {
  const stress::BoundFigures& bounds = *cell.queues->bounds;
  const std::string for_actor = bounds.actor_most
                                    ? fmt::format("{} for one actor (bound {}) and ", format_count(*bounds.actor_most),
                                                  format_count(bounds.actor_bound))
                                    : "";
  return fmt::format("The most messages that waited were {}{} in one mailbox (bound {}), with a capacity of {}.",
                     for_actor, format_count(cell.queues->deepest), format_count(bounds.mailbox_bound),
                     format_count(bounds.capacity));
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

std::string describe_left_out(const StressReport& report) {
  if (report.cells.empty() || report.cells.front().left_out.empty()) return "";
  return fmt::format("The test in real time left out what needs simulated time: {}.",
                     listed_words(report.cells.front().left_out));
}

}  // namespace stakemine::report
