// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stress_report.hpp"

#include "stakemine/input/json_writer.hpp"

#include "report/answer/findings_of.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/store/csv_writer.hpp"
#include "report/store/json_members.hpp"
#include "report/text/stress_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::JsonTextWriter;
using config::JsonWriter;
using stress::kQuantiles;
using stress::StressCell;

void write_outcomes(PageMembers& members, const std::vector<stress::Outcome>& outcomes) {
  members.objects("invariants", outcomes, [&](const stress::Outcome& outcome) {
    members.text("name", stress::invariant_name(outcome.invariant));
    members.count("checks", outcome.checks);
    members.count("broken", outcome.broken);
    members.texts("examples", outcome.examples);
  });
}

void write_bounds(JsonMembers& members, const stress::BoundFigures& bounds) {
  members.count("capacity", bounds.capacity);
  members.count("mailbox_bound", bounds.mailbox_bound);
  if (bounds.actor_most) members.count("most_for_one_actor", *bounds.actor_most);
  members.count("actor_bound", bounds.actor_bound);
  if (bounds.excess != stress::Waiting::Excess::none)
    members.text("exceeded_by", bounds.excess == stress::Waiting::Excess::cycle ? "cycle" : "timers");
}

// The least and the greatest value; nothing if there are none.
std::array<std::optional<double>, 2> spread_of(const std::vector<double>& values) {
  if (values.empty()) return {};
  return {std::ranges::min(values), std::ranges::max(values)};
}

void write_cell(PageMembers& members, const StressCell& cell) {
  members.count("nodes", cell.nodes);
  members.count("threads", cell.threads);
  members.flag("clean", cell.clean());
  members.flag("interrupted", cell.interrupted);
  members.number("elapsed_s", cell.elapsed_s);
  members.count("messages", cell.messages);
  members.number("messages_a_second", cell.messages_a_second);
  if (cell.counts_timers) members.flag("counts_timers", true);
  if (cell.offered_a_second) members.number("offered_a_second", *cell.offered_a_second);
  if (cell.timed_s > 0) {
    members.count("timed_messages", cell.timed_messages);
    members.number("timed_s", cell.timed_s);
  }
  // Figures that were not measured are left out, so that nobody takes them for 0.
  const auto measured = [&](const auto& quantiles) {
    return std::span{quantiles}.first(cell.latencies > 0 ? quantiles.size() : 0);
  };
  members.numbers("latency_s", measured(cell.latency_s));
  members.numbers("corrected_latency_s", measured(cell.corrected_s));
  if (cell.latencies > 0) members.number("longest_wait_s", cell.longest_wait_s);
  if (cell.deepest_queue) members.count("deepest_queue", *cell.deepest_queue);
  if (cell.queues)
    members.object("mailboxes", [&] {
      members.count("processes", cell.queues->processes);
      members.count("deepest", cell.queues->deepest);
      members.count("median_deepest", cell.queues->median_deepest);
      members.count("blocked", cell.queues->blocked);
      members.count("refused", cell.queues->refused);
      members.count("dropped", cell.queues->dropped);
      members.count("overflowed", cell.queues->overflowed);
      if (cell.queues->bounds) write_bounds(members, *cell.queues->bounds);
    });
  if (cell.coverage)
    members.object("coverage", [&] {
      members.count("runs", cell.coverage->runs);
      members.count("rounds", cell.coverage->rounds);
      members.count("late", cell.coverage->late);
      members.count("duplicates", cell.coverage->duplicates);
      members.count("overlapping", cell.coverage->overlapping);
    });
  if (cell.moves) members.count("moves", *cell.moves);
  if (!cell.repetitions.empty())
    members.objects("repetitions", cell.repetitions, [&](const stress::Repetition& one) {
      members.number("messages_a_second", one.messages_a_second);
      if (one.corrected_s) members.numbers("corrected_latency_s", *one.corrected_s);
    });
  if (!cell.unchecked.empty()) members.texts("unchecked", cell.unchecked);
  if (!cell.rounding.empty()) members.text("rounding", cell.rounding);
  members.objects("course", cell.course, [&](const stress::SpeedAt& part) {
    members.number("elapsed_s", part.elapsed_s);
    members.number("messages_a_second", part.messages_a_second);
  });
  members.count("voluntary_switches", cell.voluntary_switches);
  members.count("involuntary_switches", cell.involuntary_switches);
  members.number("cpu_s", cell.cpu_s);
  members.number("missing_cpu_s", cell.missing_cpu_s);
  members.flag("checked_nothing", cell.checked_nothing());
  members.number("peak_memory_bytes", cell.peak_memory_bytes);
  write_outcomes(members, cell.outcomes);
}

void write_report(JsonWriter& json, const StressReport& report) {
  PageMembers members{json};
  members.text("title", report.title);
  const Findings findings = findings_of(report);
  write_page_answer(json, findings.answer());
  json.key("result");
  findings.write_parts(json);
  members.text("load", report.load);
  members.count("seed", report.seed);
  members.count("cores", report.cores);
  if (!report.failed_limits.empty()) members.texts("failed_limits", report.failed_limits);
  if (!report.kept_limits.empty()) members.texts("kept_limits", report.kept_limits);
  members.texts("unchecked", unchecked_parts(report));
  if (report.chaos_seed) members.count("chaos_seed", *report.chaos_seed);
  if (!report.cells.empty()) members.texts("left_out", report.cells.front().left_out);
  if (!report.replay_command.empty()) members.text("replay_command", report.replay_command);
  members.flag("clean", report.clean());
  members.flag("interrupted", report.interrupted());
  members.numbers("quantiles", kQuantiles);
  write_outcomes(members, sum_of_outcomes(report.cells));
  members.objects("cells", report.cells, [&](const StressCell& cell) { write_cell(members, cell); });
}

}  // namespace

bool StressReport::clean() const {
  return std::ranges::all_of(cells, [](const StressCell& cell) { return cell.clean(); });
}

bool StressReport::interrupted() const {
  return std::ranges::any_of(cells, [](const StressCell& cell) { return cell.interrupted; });
}

std::vector<stress::Outcome> sum_of_outcomes(std::span<const StressCell> cells) {
  std::vector<stress::Outcome> sums;
  for (const StressCell& cell : cells) {
    sums.resize(std::max(sums.size(), cell.outcomes.size()));
    for (std::size_t i = 0; i < cell.outcomes.size(); ++i) {
      sums[i].invariant = cell.outcomes[i].invariant;
      sums[i].checks += cell.outcomes[i].checks;
      sums[i].broken += cell.outcomes[i].broken;
      sums[i].examples.insert(sums[i].examples.end(), cell.outcomes[i].examples.begin(),
                              cell.outcomes[i].examples.end());
    }
  }
  return sums;
}

std::vector<std::string> describe_outcomes(const StressReport& report) {
  std::vector<std::string> lines;
  for (const stress::Outcome& outcome : sum_of_outcomes(report.cells)) {
    if (outcome.invariant == stress::Invariant::bounds_held && outcome.broken == 0 &&
        !describe_excess(report).empty()) {
      lines.emplace_back("mailbox bounds: exceeded by the load itself");
      continue;
    }
    if (outcome.checks == 0 && outcome.broken == 0) continue;
    if (outcome.broken == 0) {
      lines.push_back(
          fmt::format("{}: held ({})", stress::invariant_name(outcome.invariant), plural(outcome.checks, "check")));
      continue;
    }
    lines.push_back(
        fmt::format("{}: BROKEN {}", stress::invariant_name(outcome.invariant), plural(outcome.broken, "time")));
    for (const std::string& example : outcome.examples) lines.push_back("  " + example);
  }
  return lines;
}

void write_stress_json(std::ostream& out, const StressReport& report) {
  JsonTextWriter json{out, config::Layout::indented};
  json.begin_object();
  write_report(json, report);
  json.end_object();
  out << '\n';
}

void write_stress_csv(std::ostream& out, const StressReport& report) {
  CsvWriter csv{out};
  csv.header({"nodes",
              "threads",
              "elapsed_s",
              "messages",
              "messages_a_second",
              "p50_s",
              "p90_s",
              "p99_s",
              "p99.9_s",
              "p99.99_s",
              "longest_wait_s",
              "uncorrected_p99_s",
              "deepest_mailbox",
              "blocked",
              "refused",
              "dropped",
              "overflowed",
              "moves",
              "voluntary_switches",
              "involuntary_switches",
              "cpu_s",
              "peak_memory_bytes",
              "broken",
              "most_for_one_actor",
              "repetitions",
              "least_messages_a_second",
              "most_messages_a_second",
              "least_p50_s",
              "most_p50_s",
              "least_p90_s",
              "most_p90_s",
              "least_p99_s",
              "most_p99_s",
              "least_p99.9_s",
              "most_p99.9_s",
              "least_p99.99_s",
              "most_p99.99_s",
              "offered_a_second"});
  for (const StressCell& cell : report.cells) {
    csv.cell(cell.nodes);
    csv.cell(cell.threads);
    csv.cell(cell.elapsed_s);
    csv.cell(cell.messages);
    csv.cell(cell.messages_a_second);
    const auto latency = [&](double measured) { return cell.latencies > 0 ? std::optional{measured} : std::nullopt; };
    for (std::size_t i = 0; i + 1 < kQuantiles.size(); ++i) csv.cell(latency(cell.corrected_s[i]));
    csv.cell(latency(cell.longest_wait_s));
    csv.cell(latency(cell.latency_s[2]));
    csv.cell(std::optional<double>{cell.deepest()});
    for (const auto figure :
         {&stress::QueueFigures::blocked, &stress::QueueFigures::refused,
          &stress::QueueFigures::dropped, &stress::QueueFigures::overflowed})
      csv.cell(cell.queues ? std::optional{static_cast<double>((*cell.queues).*figure)} : std::nullopt);
    csv.cell(cell.moves ? std::optional{static_cast<double>(*cell.moves)} : std::nullopt);
    csv.cell(cell.voluntary_switches);
    csv.cell(cell.involuntary_switches);
    csv.cell(cell.cpu_s);
    csv.cell(cell.peak_memory_bytes);
    std::uint64_t broken = 0;
    for (const stress::Outcome& outcome : cell.outcomes) broken += outcome.broken;
    csv.cell(broken);
    const auto most = cell.queues && cell.queues->bounds ? cell.queues->bounds->actor_most : std::nullopt;
    csv.cell(most ? std::optional{static_cast<double>(*most)} : std::nullopt);
    csv.cell(std::max<std::uint64_t>(1, cell.repetitions.size()));
    for (const std::optional<double>& end : spread_of(repeated_rates(cell))) csv.cell(end);
    for (std::size_t i = 0; i + 1 < kQuantiles.size(); ++i)
      for (const std::optional<double>& end : spread_of(repeated_latencies_s(cell, i))) csv.cell(end);
    csv.cell(cell.offered_a_second);
    csv.end_row();
  }
}

void render_stress_page(std::ostream& out, const StressReport& report, std::string_view resolved_config,
                        const Manifest& manifest) {
  write_whole_page(out, PageKind::stress, manifest, [&](JsonWriter& json, PageMembers& /*members*/) {
    write_report(json, report);
    write_page_config(json, resolved_config);
  });
}

}  // namespace stakemine::report
