// SPDX-License-Identifier: Apache-2.0
#include "report/answer/key_columns.hpp"

#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "experiment/summary/input_notes.hpp"
#include "experiment/summary/key_figures.hpp"
#include "experiment/summary/result_warnings.hpp"
#include "report/answer/choice.hpp"
#include "report/store/figure_table.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Returns by how much the mean of `own` is worse, or 0 unless that is clear. It is clear if it exceeds a tenth, or five
// points of a share, and if the values or the intervals of the two rows do not overlap.
double clear_harm(const ResultFigure& figure, std::span<const double> own, std::span<const double> rival) {
  constexpr double kLeastPoints = 0.05, kLeastShare = 0.1;
  if (own.empty() || rival.empty()) return 0;
  const auto [high, low] = figure.better == Better::higher ? std::pair{rival, own} : std::pair{own, rival};
  const double harm = statistics::mean(high) - statistics::mean(low);
  const double least = range_of(figure.unit).high == 1 ? kLeastPoints : kLeastShare * statistics::mean(low);
  const auto above = statistics::student_interval(high), below = statistics::student_interval(low);
  const bool are_apart = std::ranges::min(high) > std::ranges::max(low) || (above && below && above->low > below->high);
  return harm > least && are_apart ? harm : 0;
}

// Two warnings are of one kind if they begin alike and have the same remedy, apart from their numbers. Digits within a
// name or a pointer still count.
std::string kind_of_note(const experiment::RunNote& note) {
  if (note.topic == "defaults" || note.topic == "no effect") return note.text;
  std::string kind = " ";
  for (const char character : note.text)
    if (kind.back() != ' ' || std::string_view{"0123456789.,"}.find(character) == std::string_view::npos)
      kind += character;
  constexpr std::size_t kBeginning = 30;
  if (const std::size_t remedy = kind.rfind(';'); remedy != std::string::npos && remedy > kBeginning)
    kind.erase(kBeginning, remedy - kBeginning);
  return kind;
}

struct SharedNote {
  std::string kind;
  experiment::RunNote last;  // It belongs to the last of the rows.
  std::vector<const RowRuns*> rows{};
  std::size_t runs = 0;
  bool has_other_numbers = false;

  // Such as " [10 nodes, 100 nodes; 7 of their 10 runs]". It is empty if every run has the same note.
  [[nodiscard]] std::string scope(std::size_t all_rows) const {
    constexpr std::size_t kMostNamed = 5;
    std::vector<Clause> names;
    std::size_t their_runs = 0;
    for (const RowRuns* row : rows) {
      their_runs += row->runs.size();
      if (rows.size() < all_rows && names.size() < kMostNamed) names.emplace_back(row->name);
    }
    if (!names.empty() && rows.size() > kMostNamed)
      names.emplace_back(fmt::format("and {} more", rows.size() - kMostNamed));
    std::vector<Clause> parts{join_clauses(names, ", ")};
    if (runs < their_runs) parts.emplace_back(fmt::format("{} of {} runs", runs, their_runs));
    if (has_other_numbers)
      parts.emplace_back("numbers of one run" + (rows.size() > 1 ? " of " + rows.back()->name : ""));
    const std::string text = join_clauses(parts, "; ").text;
    return text.empty() ? text : " [" + text + "]";
  }
};

constexpr const char* kFailureTopic = "failures";

std::vector<experiment::RunNote> notes_of_trial(const study::TrialRecord& run) {
  if (run.failure.empty()) return run.notes;
  return {{kFailureTopic, "a run failed: " + run.failure}};
}

}  // namespace

std::string rare_fault_doubt(const std::string& names) {
  if (names.empty()) return {};
  return "not confirmed: faults strike by chance, and the seeds of " + names +
         " may have missed a rare one (use more seeds)";
}

study::TrialRecord record_of(const experiment::RunResult& result) {
  study::TrialRecord record;
  record.key_figures = experiment::key_figures_of(result.summary);
  record.notes = experiment::notes_of(result);
  return record;
}

std::vector<std::string> key_paths(std::span<const RowRuns> rows) {
  std::vector<std::string> paths;
  for (const RowRuns& row : rows)
    for (const study::TrialRecord* run : row.runs)
      for (const experiment::KeyFigure& figure : run->key_figures)
        if (!experiment::is_absent_harm(figure) && std::ranges::count(paths, figure.path) == 0)
          paths.push_back(figure.path);
  std::ranges::stable_sort(paths, {},
                           [](const std::string& path) { return std::ranges::find(experiment::kKeyPaths, path); });
  return paths;
}

std::vector<double> key_values(const RowRuns& row, std::string_view path) {
  std::vector<double> values;
  for (const study::TrialRecord* run : row.runs)
    for (const experiment::KeyFigure& figure : run->key_figures)
      if (figure.path == path) values.push_back(figure.value);
  return values;
}

std::string mean_text(std::string_view path, std::span<const study::Observation> values, std::size_t runs) {
  const bool is_target =
      path.ends_with("_to_target") || path.ends_with("_to_target_s") || path.starts_with("stop_when/");
  const auto finite =
      static_cast<std::size_t>(std::ranges::count_if(values, [](const auto& one) { return std::isfinite(one.value); }));
  if (values.empty()) return is_target && runs > 0 ? "not reached" : "";
  if (finite == 0) return format_result(path, values.front().value);
  if (finite < runs) return fmt::format("{} in {} of {}", is_target ? "reached" : "known", finite, runs);
  const study::FigureEstimate found = study::estimate_figure(estimator_of(path), values);
  return format_estimate(path, found.value, found.interval);
}

std::string key_text(const RowRuns& row, std::string_view path) {
  std::vector<study::Observation> values;
  for (const study::TrialRecord* run : row.runs)
    for (const experiment::KeyFigure& figure : run->key_figures)
      if (figure.path == path) values.push_back({figure.value, values.size(), study::facts_of(*run)});
  return mean_text(path, values, row.runs.size());
}

void add_key_columns(ResultTable& table, std::span<const RowRuns> rows, std::span<const std::string> shown,
                     std::string_view currency) {
  for (const std::string& path : key_paths(rows)) {
    if (std::ranges::count(shown, path) > 0) continue;
    table.add_column(with_currency(figure_of(path).label, path, currency), rows,
                     [&](const RowRuns& row) { return key_text(row, path); });
  }
}

std::string harms_of(const RowRuns& best, std::span<const RowRuns> rivals, std::string_view measure) {
  std::vector<std::string> harms;
  for (const std::string& path : key_paths({&best, 1})) {
    const ResultFigure figure = figure_of(path);
    const auto harm = [&](const RowRuns& rival) {
      return clear_harm(figure, key_values(best, path), key_values(rival, path));
    };
    const auto text = [&](const RowRuns& row) { return key_text(row, path); };
    const auto rival = std::ranges::max_element(rivals, {}, harm);
    if (path != measure && rival != rivals.end() && harm(*rival) > 0)
      harms.push_back(fmt::format("{} {} ({}: {})", figure.label, text(best), rival->name, text(*rival)));
  }
  return harms.empty() ? "" : ", but " + listed_words(harms);
}

void add_notes(Findings& findings, std::span<const RowRuns> rows) {
  std::vector<SharedNote> notes;
  std::size_t rows_with_results = 0;
  for (const RowRuns& row : rows) {
    if (std::ranges::any_of(row.runs, [](const study::TrialRecord* run) { return run->failure.empty(); }))
      ++rows_with_results;
    for (const study::TrialRecord* run : row.runs) {
      std::vector<std::string> kinds;  // The second note of a kind in one run is a note of its own.
      for (const experiment::RunNote& note : notes_of_trial(*run)) {
        kinds.push_back(kind_of_note(note));
        const std::string kind = kinds.back() + std::to_string(std::ranges::count(kinds, kinds.back()));
        auto shared = std::ranges::find(notes, kind, &SharedNote::kind);
        if (shared == notes.end()) shared = notes.insert(shared, {kind, note});
        if (shared->rows.empty() || shared->rows.back() != &row) shared->rows.push_back(&row);
        shared->has_other_numbers = shared->has_other_numbers || shared->last.text != note.text;
        shared->last = note;
        ++shared->runs;
      }
    }
  }
  for (const FindingRank rank : {FindingRank::line, FindingRank::warning})
    for (const SharedNote& note : notes)
      if (experiment::is_input_topic(note.last.topic) == (rank == FindingRank::line))
        findings.add(note.last.topic, rank,
                     note.last.text + note.scope(note.last.topic == kFailureTopic ? rows.size() : rows_with_results));
}

}  // namespace stakemine::report
