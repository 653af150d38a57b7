// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/condition.hpp"

#include "experiment/summary/warning_kinds.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/text/plain_number.hpp"
#include "report/text/stress_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause count_of_cell(const StressReport& report, const stress::StressCell& cell, std::string_view key, double value) {
  return figure_in_summary(fmt::format("cells/{}/{}", &cell - report.cells.data(), key), value,
                           format_count(static_cast<std::uint64_t>(std::llround(value))));
}

// Returns the name of the event that the rate counts.
std::string counted_event(const StressReport& report) {
  return std::ranges::any_of(report.cells, &stress::StressCell::counts_timers) ? "timer" : "message";
}

// What the percentiles measure.
const char* measured_time(const StressReport& report) {
  if (report.load == "network" || report.load == "questions") return "round time";
  return counted_event(report) == "timer" ? "lateness" : "latency";
}

// Whether the user has chosen a capacity, or a mailbox has become full.
bool has_notable_bounds(const stress::StressCell& cell) {
  const std::uint64_t capacity = cell.queues->bounds->capacity;
  return capacity != engine::MailboxOptions{}.capacity || cell.queues->deepest >= capacity;
}

// Returns the rate of handled messages, as a share of the rate that a steady load offers.
double share_of_offered(const stress::StressCell& cell) {
  return cell.interrupted || !cell.offered_a_second || !cell.queues ? 1 : cell.messages_a_second / *cell.offered_a_second;
}

bool fell_behind(const stress::StressCell& cell) {
  constexpr double kKeptUp = 0.9;
  return share_of_offered(cell) < kKeptUp;
}

// Empty unless the user's code explains everything that was violated.
std::string fault_of_users_code(const StressReport& report) {
  std::vector<stress::Outcome> broken = sum_of_outcomes(report.cells);
  std::erase_if(broken, [](const stress::Outcome& outcome) { return outcome.broken == 0; });
  if (broken.empty() || broken.front().examples.empty()) return {};
  const std::string& example = broken.front().examples.front();
  if (broken.front().invariant == stress::Invariant::work_ends)
    return fmt::format("The fault is most likely in your code. {}.", example);
  if (broken.front().invariant >= stress::Invariant::work_repeats) return fmt::format("The fault is in your code. {}.", example);
  const stress::Invariant first = broken.front().invariant;
  if (!report.runs_users_code || broken.size() > 1 || (first != stress::Invariant::equals_virtual && first != stress::Invariant::equals_replay)) return {};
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

std::string verdict_on_limit(const StressReport& report) {
  return fmt::format("The test failed on {}.", report.failed_limits.front());
}

std::string stress_verdict(const StressReport& report) {
  if (std::string fault = fault_of_users_code(report); !fault.empty()) return fault;
  std::uint64_t messages = 0, checked = 0;
  for (const stress::StressCell& cell : report.cells) messages += cell.messages;
  std::vector<Clause> broken;
  for (const stress::Outcome& outcome : sum_of_outcomes(report.cells)) {
    const bool is_exceeded = outcome.invariant == stress::Invariant::bounds_held && !describe_excess(report).empty();
    if (outcome.checks > 0 && !is_exceeded) ++checked;
    if (outcome.broken > 0) broken.emplace_back(stress::invariant_name(outcome.invariant));
  }
  if (!broken.empty()) return say("The engine failed. These invariants were violated: {}.", join_clauses(broken, "; ")).text;
  if (!report.failed_limits.empty()) return verdict_on_limit(report);
  const std::string end = early_end_of_test(report);
  if (checked == 0 || (messages == 0 && end.empty())) return join_clauses({end, "Nothing was checked."}, " ").text;
  return fmt::format("{} {} held for {}{}.", end.empty() ? "The engine passed:" : end, plural(checked, "invariant"), plural(messages, counted_event(report)),
                     std::ranges::any_of(report.cells, fell_behind) ? ", but the load fell behind" : "");
}

void add_stress_tables(const StressReport& report, Findings& findings) {
  using stress::StressCell;
  ResultTable table{.topic = "throughput", .spare = {"offered messages/s", fmt::format("p99.99 {}", measured_time(report)), "migrations"}};
  const auto add = [&](std::string head, const auto& cell_of) { table.add_column(std::move(head), report.cells, cell_of); };
  const auto count = [&](const StressCell& cell, std::string_view key, std::uint64_t value) {
    return count_of_cell(report, cell, key, static_cast<double>(value));
  };
  add("nodes", [](const StressCell& cell) { return format_count(cell.nodes); });
  add("threads", [](const StressCell& cell) { return format_count(cell.threads); });
  ResultTable mailboxes = table, spread = table, totals = table;
  const std::string events = counted_event(report) + "s";
  totals.add_column(events, report.cells, [&](const StressCell& cell) { return count(cell, "messages", cell.messages); });
  totals.add_column("duration", report.cells, [](const StressCell& cell) { return number_cell("round_s", cell.elapsed_s); });
  add("offered messages/s", [&](const StressCell& cell) {
    return cell.offered_a_second ? count_of_cell(report, cell, "offered_a_second", *cell.offered_a_second) : Clause{};
  });
  add((table.heads.size() > 2 ? "achieved " : "") + events + "/s", [&](const StressCell& cell) { return count_of_cell(report, cell, "messages_a_second", cell.messages_a_second); });
  const auto add_range = [&](const std::string& head, const char* path, const auto& values_of) {
    spread.add_column(head, report.cells, [&](const StressCell& cell) {
      const std::vector<double> values = values_of(cell);
      return values.size() < 2 ? "" : say("{} to {}", number_cell(path, std::ranges::min(values)), number_cell(path, std::ranges::max(values)));
    });
  };
  add_range(events + "/s", "messages", repeated_rates);
  for (const auto& quantile : {std::pair{"p50", 0U}, {"p99", 2U}, {"p99.99", 4U}}) {
    const std::string head = fmt::format("{} {}", quantile.first, measured_time(report));
    add(head, [&](const StressCell& cell) { return cell.latencies > 0 ? number_cell("round_s", cell.corrected_s.at(quantile.second)) : ""; });
    add_range(head, "round_s", [&](const StressCell& cell) { return repeated_latencies_s(cell, quantile.second); });
  }
  add("max queue depth", [](const StressCell& cell) { return cell.deepest() ? format_count(*cell.deepest()) : ""; });
  // The offered rate takes the room of the migrations.
  const bool is_steady = std::ranges::any_of(report.cells, [](const StressCell& cell) { return cell.offered_a_second.has_value(); });
  (is_steady ? totals : table).add_column("migrations", report.cells, [](const StressCell& cell) { return cell.moves ? format_count(*cell.moves) : ""; });
  if (std::ranges::any_of(report.cells, [](std::string_view state) { return state != "clean"; }, state_of_cell))
    table.add_words("invariants", report.cells, state_of_cell);
  findings.add(std::move(table));
  findings.add(std::move(totals), FindingRank::detail);
  if (std::ranges::any_of(report.cells, [](const StressCell& cell) { return cell.latencies > 0 && cell.corrected_s != cell.latency_s; }))
    findings.add_standing_note("throughput", "percentiles", "corrected for coordinated omission");
  spread.topic = "spread";
  spread.caption = "range of the repetitions; the table above has their medians";
  if (spread.heads.size() > 2) findings.add(std::move(spread));

  if (!std::ranges::all_of(report.cells, [](const StressCell& cell) { return cell.queues && cell.queues->bounds; })) return;
  mailboxes.topic = "mailboxes";
  mailboxes.caption = "a queue may exceed its capacity, up to its bound";
  const auto add_mailbox = [&](const char* head, const std::string& key, const auto& value_of) {
    mailboxes.add_column(head, report.cells, [&](const StressCell& cell) {
      const std::optional<std::uint64_t> value = value_of(*cell.queues);
      return value ? count(cell, "mailboxes/" + key, *value) : Clause{};
    });
  };
  add_mailbox("capacity", "capacity", [](const auto& queues) { return queues.bounds->capacity; });
  add_mailbox("depth bound", "mailbox_bound", [](const auto& queues) { return queues.bounds->mailbox_bound; });
  add_mailbox("max actor backlog", "most_for_one_actor", [](const auto& queues) { return queues.bounds->actor_most; });
  add_mailbox("backlog bound", "actor_bound", [](const auto& queues) {
    return queues.bounds->actor_most ? std::optional{queues.bounds->actor_bound} : std::nullopt;
  });
  add_mailbox("dropped", "dropped", [](const auto& queues) { return queues.dropped; });
  add_mailbox("refused, sent again", "refused", [](const auto& queues) { return queues.refused; });
  findings.add(std::move(mailboxes), std::ranges::any_of(report.cells, has_notable_bounds) ? FindingRank::line : FindingRank::detail);
}

// Says which events the runs of a network have provoked, and which they have not.
void add_coverage_rows(const StressReport& report, Findings& findings) {
  stress::NetworkCoverage sum;
  for (const stress::StressCell& cell : report.cells)
    if (cell.coverage) sum = sum_of_coverage(sum, *cell.coverage);
  if (sum.runs == 0) return;
  std::uint64_t timed_messages = 0;
  double timed_s = 0;
  for (const stress::StressCell& cell : report.cells) {
    timed_messages += cell.timed_messages;
    timed_s += cell.timed_s;
  }
  if (timed_s > 0)
    findings.add_standing_note("throughput", "timed",
                 say("{} in {} of real time; the rest of the test only checks", plural(timed_messages, "message"), format_duration(timed_s)));
  std::vector<Clause> met{plural(sum.runs, "run"), plural(sum.rounds, "round")}, missing;
  for (const auto& [count, event] : {std::pair{sum.late, "late message"}, {sum.duplicates, "duplicate"}, {sum.overlapping, "parallel computation"}})
    (count > 0 ? met : missing).emplace_back(count > 0 ? plural(count, event) : fmt::format("{}s", event));
  findings.add("coverage", FindingRank::line, join_clauses(met, ", "), "exercised");
  findings.add("coverage", FindingRank::line, join_clauses(missing, ", "), "not exercised");
  if (sum.most_pace > 0)
    findings.add("coverage", FindingRank::line,
                 fmt::format("{}{} times those of the config, chosen by the test; set /runtime/delay_scale to compare speeds",
                             plain_number(sum.least_pace), sum.most_pace > sum.least_pace ? " to " + plain_number(sum.most_pace) : ""),
                 "delays");
}

void add_stress_warnings(const StressReport& report, Findings& findings) {
  using stress::StressCell;
  const auto first = [&](const auto& holds) -> const StressCell* {
    const auto cell = std::ranges::find_if(report.cells, holds);
    return cell == report.cells.end() ? nullptr : &*cell;
  };
  const auto has_kept_limit = [&](std::string_view start) {
    return std::ranges::any_of(report.kept_limits, [&](const std::string& line) { return config::figure_of_condition(line).starts_with(start); });
  };
  if (first(&StressCell::checked_nothing) != nullptr)
    findings.add_warning("unchecked", R"(a test checked nothing; to make that a failure, add `--fail-if "rate < 1"`)");
  if (const std::vector<std::string> parts = unchecked_parts(report); !parts.empty())
    findings.add_warning("unchecked", say("not checked: {}{}", join_clauses({parts.begin(), parts.end()}, "; "),
                          first(&StressCell::is_out_of_time) != nullptr ? "; a longer `--duration` checks more" : ""));
  if (const StressCell* const cell = first([](const StressCell& one) { return one.low_cpu_share().has_value(); }))
    findings.add_warning("busy_machine", say("the machine is busy or has too few cores: the threads got only {} of the CPU time that they asked for",
                    format_percent(cell->low_cpu_share().value_or(0))));
  if (const StressCell* const cell = first(fell_behind))
    findings.add_warning("load_fell_behind", say("the load fell behind: {} on {} handled {} of the offered rate{}",
                        plural(cell->nodes, "node"), plural(cell->threads, "thread"),
                        format_percent(share_of_offered(*cell)),
                        cell->queues->dropped > 0 ? "" : ", so the latencies grow with the duration"));
  if (const StressCell* const cell = first([](const StressCell& one) { return !one.rounding.empty(); }))
    findings.add_warning("rounded_results", say("your results differ by rounding, within the tolerance: {}; an audit or a majority would reject them", cell->rounding));
  if (report.load == "network" && (has_kept_limit("p") || has_kept_limit("longest")))
    findings.add_warning("misleading_limit", "`--fail-if` has judged real rounds on this machine; `run` gives the round time of your network");
  if ((has_kept_limit("deepest") || has_kept_limit("max_queue_depth")) && first([](const StressCell& cell) { return cell.deepest_queue != 0U; }) == nullptr)
    findings.add_warning("misleading_limit", "no message waited; a limit on the queue's depth tests the coordinator only if /protocol/message_time is set");
  if (const StressCell* const cell = first([](const StressCell& one) { return one.queues && one.queues->dropped > 0; }))
    findings.add_warning("dropped_messages", say("full mailboxes dropped {} of the messages with {} on {}, as their policy allows",
                          format_percent(static_cast<double>(cell->queues->dropped) / static_cast<double>(cell->queues->dropped + cell->messages)),
                          plural(cell->nodes, "node"), plural(cell->threads, "thread")));
  findings.add_warning("exceeded_bound", describe_excess(report));
  if (const StressCell* const cell = first([](const StressCell& one) { return !one.left_out.empty(); }))
    findings.add_warning("left_out", "the test in real time left out what needs simulated time: " + listed_words(cell->left_out));
  for (const experiment::RunNote& note : experiment::warnings_of(report.warnings, report.warning_kinds))
    findings.add({"warning", FindingRank::warning, note.text, note.kind}, Verbosity::brief);
}

// Compares the numbers of threads with which the last size was tested. The test paces a network or a steady load
// itself, so their rates say nothing about threads.
std::string fastest_threads(const StressReport& report) {
  std::vector<const stress::StressCell*> cells;
  for (const stress::StressCell& cell : report.cells)
    if (cell.nodes == report.cells.back().nodes && !cell.interrupted && !cell.offered_a_second && cell.messages_a_second > 0)
      cells.push_back(&cell);
  if (cells.size() < 2 || report.load == "network") return {};
  std::ranges::sort(cells, std::greater{}, &stress::StressCell::messages_a_second);
  const std::optional<bool> is_clear = differ_beyond_spread(repeated_rates(*cells[0]), repeated_rates(*cells[1]));
  return fmt::format("{} for {}, {:.2f}× the rate of {}{}", plural(cells[0]->threads, "thread"), plural(cells[0]->nodes, "node"),
                     cells[0]->messages_a_second / cells[1]->messages_a_second, plural(cells[1]->threads, "thread"),
                     is_clear.value_or(false) ? "" : "; that may be chance (use more `--repetitions`)");
}

// A user's own network has few invariants, and their names say what the test has shown.
std::string invariants_of_network(const StressReport& report) {
  if (report.load != "network" || !report.clean()) return {};
  std::vector<Clause> names;
  for (const stress::Outcome& outcome : sum_of_outcomes(report.cells))
    if (outcome.checks > 0) names.emplace_back(stress::invariant_name(outcome.invariant));
  return join_clauses(names, ", ").text;
}

}  // namespace

Findings findings_of(const StressReport& report) {
  using enum FindingRank;
  Findings findings{fmt::format("stress test of {}: seed {}{}, {}", report.load == "network" ? "a network" : report.load, report.seed,
                                report.chaos_seed ? fmt::format(", chaos {}", *report.chaos_seed) : "", plural(report.cores, "core"))};
  add_stress_tables(report, findings);
  findings.add("throughput", line, fastest_threads(report), "fastest");
  findings.add("coverage", line, invariants_of_network(report), "held");
  add_coverage_rows(report, findings);
  findings.add("no effect", line, report.without_effect);
  findings.add("length", line, describe_surplus(report));
  for (const std::string& limit : report.kept_limits) findings.add("limits", line, limit, "did not fail on");
  // If there is nothing worse to say, the verdict quotes the first one.
  bool is_quoted = !report.failed_limits.empty() && stress_verdict(report) == verdict_on_limit(report);
  for (const std::string& limit : report.failed_limits)
    findings.add({"limits", line, limit}, std::exchange(is_quoted, false) ? Verbosity::verbose : Verbosity::brief, "failed on");
  for (const std::string& text : describe_outcomes(report))
    findings.add("invariants", report.clean() ? detail : line, text.substr(text.find_first_not_of(' ')), text.starts_with(' ') ? "example" : "invariant");
  add_stress_warnings(report, findings);
  findings.add("invariants", answer, stress_verdict(report));
  return findings;
}

}  // namespace stakemine::report
