// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/condition.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/text/stress_words.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause count_of_cell(const StressReport& report, const stress::StressCell& cell, std::string_view key, double value) {
  return figure_in_summary(fmt::format("cells/{}/{}", &cell - report.cells.data(), key), value,
                           format_count(static_cast<std::uint64_t>(std::llround(value))));
}

// Empty unless the user's code explains everything that was violated.
std::string fault_of_users_code(const StressReport& report) {
  std::vector<stress::Outcome> broken = sum_of_outcomes(report.cells);
  std::erase_if(broken, [](const stress::Outcome& outcome) { return outcome.broken == 0; });
  if (!report.runs_users_code || broken.empty() || broken.front().examples.empty()) return {};
  const std::string& example = broken.front().examples.front();
  if (broken.front().invariant == stress::Invariant::work_ends)
    return fmt::format("The fault is most likely in your code. {}.", example);
  if (broken.front().invariant >= stress::Invariant::work_repeats) return fmt::format("The fault is in your code. {}.", example);
  const stress::Invariant first = broken.front().invariant;
  if (broken.size() > 1 || (first != stress::Invariant::equals_virtual && first != stress::Invariant::equals_replay)) return {};
  return fmt::format("The fault is most likely a data race in your code, since only results differ: {}.", example);
}

// A test that was cut short begins with that.
std::string early_end_of_test(const StressReport& report) {
  const auto cell = std::ranges::find_if(report.cells, &stress::StressCell::interrupted);
  if (cell != report.cells.end())
    return fmt::format("The test was interrupted after {}{}.", format_duration(cell->elapsed_s),
                       cell->asked_s ? " of " + format_duration(*cell->asked_s) : "");
  const bool is_out_of_time = std::ranges::any_of(report.cells, &stress::StressCell::is_out_of_time);
  return is_out_of_time ? "The time ran out before everything was checked." : "";
}

Clause rate_of_fastest(const StressReport& report) {
  const auto& fastest = *std::ranges::max_element(report.cells, {}, &stress::StressCell::messages_a_second);
  if (fastest.messages_a_second < 1) return {};  // A replay measures nothing.
  const Clause rate = count_of_cell(report, fastest, "messages_a_second", fastest.messages_a_second);
  const std::vector<double> rates = repeated_rates(fastest);
  if (rates.size() < 2) return say("It delivered up to {} messages per second.", rate);
  const auto shown = [&](auto place) {
    return count_of_cell(report, fastest, fmt::format("repetitions/{}/messages_a_second", place - rates.begin()), *place);
  };
  return say("It delivered {}{} messages per second, the median of repetitions from {} to {}.",
             report.cells.size() > 1 ? "up to " : "", rate, shown(std::ranges::min_element(rates)),
             shown(std::ranges::max_element(rates)));
}

void add_stress_verdict(const StressReport& report, Findings& findings) {
  const auto answer = [&](Clause clause) { findings.add("invariants", FindingRank::answer, std::move(clause)); };
  if (const std::string fault = fault_of_users_code(report); !fault.empty()) return answer(fault);
  std::uint64_t messages = 0, checked = 0;
  for (const stress::StressCell& cell : report.cells) messages += cell.messages;
  std::string broken;
  for (const stress::Outcome& outcome : sum_of_outcomes(report.cells)) {
    const bool is_exceeded = outcome.invariant == stress::Invariant::bounds_held && !describe_excess(report).empty();
    if (outcome.checks > 0 && !is_exceeded) ++checked;
    if (outcome.broken > 0)
      broken += fmt::format("{}{}", broken.empty() ? "" : "; ", stress::invariant_name(outcome.invariant));
  }
  if (!broken.empty()) return answer(say("The engine failed. These invariants were violated: {}.", broken));
  const std::string early_end = early_end_of_test(report);
  if (!report.failed_limits.empty()) {
    findings.add("invariants", FindingRank::basis, "No invariant was violated.");
    answer(say("The test failed on {}.", report.failed_limits.front()));
    answer(early_end);
  } else if (!early_end.empty()) {
    answer(early_end);
    answer(checked == 0 ? Clause{"Nothing was checked."}
                        : say("No violation of {} was found{}.", plural(checked, "invariant"),
                              messages > 0 ? " in " + plural(messages, "message") : ""));
  } else if (checked == 0) {
    answer("The test ended before anything was checked.");
  } else {
    answer(join_clauses(
        {say("The engine passed: {} held for {}.", plural(checked, "invariant"), plural(messages, "message")),
         rate_of_fastest(report)},
        " "));
  }
  if (const std::vector<std::string> parts = unchecked_parts(report); !parts.empty())
    findings.add("unchecked", FindingRank::warning,
                 say("Not checked: {}.", join_clauses({parts.begin(), parts.end()}, "; ")));
}

Clause rounding_of_work(const StressReport& report) {
  for (const stress::StressCell& cell : report.cells)
    if (!cell.rounding.empty())
      return say("Your results differ by rounding, within the tolerance: {}. So runs do not repeat to the bit, and an "
                 "audit or a majority would reject such a result.",
                 cell.rounding);
  return {};
}

// Says whether the order of the two fastest cells means anything.
Clause lead_of_fastest(const StressReport& report) {
  if (report.cells.size() < 2) return {};
  std::vector<const stress::StressCell*> cells;
  for (const stress::StressCell& cell : report.cells) cells.push_back(&cell);
  std::ranges::stable_sort(cells, std::greater<>{}, &stress::StressCell::messages_a_second);
  if (cells[1]->messages_a_second == 0) return {};
  const std::optional<bool> is_clear = differ_beyond_spread(repeated_rates(*cells[0]), repeated_rates(*cells[1]));
  if (!is_clear) return "Each test ran once, so its speed may be chance; `--repetitions` shows the spread.";
  const auto name_of_cell = [](const stress::StressCell* cell) {
    return plural(cell->nodes, "node") + " on " + plural(cell->threads, "thread");
  };
  return say("The test with {} is {} faster than that with {}.", name_of_cell(cells[0]),
             *is_clear ? "clearly" : "not clearly", name_of_cell(cells[1]));
}

// A user may take a limit on the time of a round for one on the network that the config describes.
Clause clock_of_limits(const StressReport& report) {
  const auto is_on_time = [](const std::string& line) {
    const auto figure = config::figure_of_condition(line);
    return figure.starts_with('p') || figure == "longest";
  };
  if (report.load != "network" || std::ranges::none_of(report.kept_limits, is_on_time)) return {};
  return "`--fail-if` has judged real rounds on this machine, with the config's delays multiplied by `delay_scale`. "
         "The command `run` says how long a round of your network takes.";
}

// A simulated coordinator has no queue unless its config gives it something to do.
Clause limit_on_empty_queue(const StressReport& report) {
  const auto is_on_queue = [](const std::string& line) { return config::figure_of_condition(line) == "deepest"; };
  const auto is_empty = [](const stress::StressCell& cell) { return cell.deepest_queue == 0U; };
  if (std::ranges::none_of(report.kept_limits, is_on_queue) || !std::ranges::all_of(report.cells, is_empty)) return {};
  return "No message waited. Here, a limit on `deepest` tests the coordinator only if /protocol/message_time is set.";
}

// No invariant forbids this, so a test that has passed would otherwise seem to have delivered everything.
void add_undelivered_findings(const StressReport& report, Findings& findings) {
  const auto add = [&](const char* key, std::uint64_t stress::QueueFigures::*member, const char* effect) {
    const auto count = [&](const stress::StressCell& cell) { return cell.queues ? (*cell.queues).*member : 0; };
    const auto most = std::ranges::max_element(report.cells, {}, count);
    if (most == report.cells.end() || count(*most) == 0) return;
    findings.add("mailboxes", FindingRank::answer,
                 say("Full mailboxes {} {}{} {}, as their policy allows.{}", key,
                     report.cells.size() > 1 ? "up to " : "",
                     count_of_cell(report, *most, fmt::format("mailboxes/{}", key), static_cast<double>(count(*most))),
                     report.cells.size() > 1 ? "messages in a test" : "messages", effect));
  };
  add("dropped", &stress::QueueFigures::dropped, "");
  add("refused", &stress::QueueFigures::refused, " Their senders paused and tried again, so these are not lost.");
}

void add_mailbox_findings(const StressReport& report, Findings& findings) {
  const stress::StressCell* const cell = fullest_cell(report);
  if (cell == nullptr) return;
  const stress::BoundFigures& bounds = *cell->queues->bounds;
  std::vector<Clause> figures;
  const auto add = [&](const std::string& key, std::uint64_t count) {
    figures.push_back(count_of_cell(report, *cell, "mailboxes/" + key, static_cast<double>(count)));
  };
  add("capacity", bounds.capacity);
  add("deepest", cell->queues->deepest);
  add("mailbox_bound", bounds.mailbox_bound);
  if (bounds.actor_most) add("most_for_one_actor", *bounds.actor_most);
  if (bounds.actor_most) add("actor_bound", bounds.actor_bound);
  findings.add("mailboxes", FindingRank::warning, citing(describe_excess(report), figures));
  findings.add("mailboxes", FindingRank::line, citing(describe_waiting(*cell), figures));
}

}  // namespace

Findings findings_of(const StressReport& report) {
  Findings findings;
  add_stress_verdict(report, findings);
  findings.add("rounding", FindingRank::warning, rounding_of_work(report));
  findings.add("limits", FindingRank::warning, clock_of_limits(report));
  findings.add("limits", FindingRank::warning, limit_on_empty_queue(report));
  const auto lacked_time = [](const stress::StressCell& cell) { return cell.is_out_of_time && cell.clean(); };
  if (report.load == "network" && std::ranges::any_of(report.cells, lacked_time))
    findings.add("duration", FindingRank::basis, "A longer `--duration` checks more.");
  add_undelivered_findings(report, findings);
  add_mailbox_findings(report, findings);
  findings.add("coverage", FindingRank::basis, describe_coverage(report));
  findings.add("spread", FindingRank::basis, lead_of_fastest(report));
  findings.add("length", FindingRank::basis, describe_surplus(report));
  findings.add("left out", FindingRank::warning, describe_left_out(report));
  return findings;
}

Answer answer_of(const StressReport& report) {
  return findings_of(report).answer();
}

}  // namespace stakemine::report
