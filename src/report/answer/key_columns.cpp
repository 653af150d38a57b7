// SPDX-License-Identifier: Apache-2.0
#include "report/answer/key_columns.hpp"

#include "experiment/summary/key_figures.hpp"
#include "experiment/summary/result_warnings.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "report/answer/choice.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/harms.hpp"
#include "study/runs/run_view.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

study::FiguresOfRuns figures_of_row(const RowRuns& row) {
  study::FiguresOfRuns figures;
  for (const study::TrialRecord* run : row.runs) figures.emplace_back(run->key_figures);
  return figures;
}

// Notes with the same key are shown as one. Digits within a name or a pointer are no numbers.
std::string key_of_note(const experiment::RunNote& note) {
  const experiment::NoteUse use = experiment::warning_kind(note.kind).use;
  std::string key = note.kind + ' ';
  if (use == experiment::NoteUse::one_warning || use == experiment::NoteUse::one_row) return key;
  if (use >= experiment::NoteUse::listed) return key + note.text;
  for (const char character : note.text)
    if (key.back() != ' ' || std::string_view{"0123456789., "}.find(character) == std::string_view::npos)
      key += character;
  return key;
}

struct SharedNote {
  std::string key;
  experiment::RunNote quoted;
  const RowRuns* quoted_row = nullptr;  // the last one; a rejected one only if all are
  std::vector<const RowRuns*> rows{};
  std::size_t runs = 0;
  bool has_other_numbers = false;

  void add(const experiment::RunNote& note, const RowRuns& row) {
    if (rows.empty() || rows.back() != &row) rows.push_back(&row);
    has_other_numbers = has_other_numbers || quoted.text != note.text;
    if (!row.is_rejected || quoted_row->is_rejected) std::tie(quoted, quoted_row) = std::pair{note, &row};
    ++runs;
  }

  // Such as " [10 nodes, 100 nodes; 7 of their 10 runs]". It is empty if every run has the same note.
  [[nodiscard]] std::string scope(std::size_t all_rows) const {
    constexpr std::size_t kMaxNamed = 5;
    std::vector<Clause> names;
    std::size_t their_runs = 0;
    for (const RowRuns* row : rows) {
      their_runs += row->runs.size();
      if (rows.size() < all_rows && names.size() < kMaxNamed) names.emplace_back(row->name);
    }
    if (!names.empty() && rows.size() > kMaxNamed)
      names.emplace_back(fmt::format("and {} more", rows.size() - kMaxNamed));
    std::vector<Clause> parts{join_clauses(names, ", ")};
    if (runs < their_runs) parts.emplace_back(fmt::format("{} of {} runs", runs, their_runs));
    if (has_other_numbers)
      parts.emplace_back("numbers of one run" + (rows.size() > 1 ? " of " + quoted_row->name : ""));
    const std::string text = join_clauses(parts, "; ").text;
    return text.empty() ? text : " [" + text + "]";
  }
};

std::vector<SharedNote> shared_notes(std::span<const RowRuns> rows) {
  std::vector<SharedNote> notes;
  for (const RowRuns& row : rows)
    for (const study::TrialRecord* run : row.runs) {
      const experiment::Warnings failure{experiment::note_of_kind("failed_run", "a run failed: " + run->failure)};
      std::vector<std::string> keys;  // The second note with a key in one run is a note of its own.
      for (const experiment::RunNote& note : run->failure.empty() ? run->notes : failure) {
        keys.push_back(key_of_note(note));
        const std::string key = keys.back() + std::to_string(std::ranges::count(keys, keys.back()));
        const auto shared = std::ranges::find(notes, key, &SharedNote::key);
        (shared == notes.end() ? notes.insert(shared, {key, note, &row}) : shared)->add(note, row);
      }
    }
  return notes;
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

Clause mean_text(std::string_view path, std::span<const study::Observation> values, std::size_t runs,
                 std::optional<double> limit) {
  const bool is_target =
      path.ends_with("_to_target") || path.ends_with("_to_target_s") || path.starts_with("stop_when/");
  const auto finite = static_cast<std::size_t>(
      std::ranges::count_if(values, [](const auto& observation) { return std::isfinite(observation.value); }));
  if (values.empty()) return is_target && runs > 0 ? "not reached" : "";
  if (finite == 0) return format_result(path, values.front().value);
  if (finite < runs) return fmt::format("{} in {} of {}", is_target ? "reached" : "known", finite, runs);
  const study::FigureEstimate found = study::estimate_figure(study::estimator_of(path), values);
  return number_cell(path, found.value, found.interval, limit);
}

Clause key_text(const RowRuns& row, std::string_view path) {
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
  if (std::ranges::count(key_paths(rows), "lost_work_share") > 0)
    std::ranges::replace(table.heads, figure_of("lost_share").label, std::string{kLostShardsLabel});
}

void add_spare_columns(ResultTable& table, std::size_t asked, std::string_view currency) {
  table.spare.insert(table.spare.end(), table.heads.begin() + static_cast<std::ptrdiff_t>(asked), table.heads.end());
  for (const std::string& head : std::span{table.heads}.first(asked)) std::erase(table.spare, head);
  for (const char* path : {"lost_share", "lost_work_share", "cost/total"})
    std::erase(table.spare, with_currency(figure_of(path).label, path, currency));
}

std::string harms_of(const RowRuns& best, std::span<const RowRuns> rivals, std::string_view measure) {
  const study::FiguresOfRuns of_best = figures_of_row(best);
  std::vector<study::FiguresOfRuns> others;
  for (const RowRuns& rival : rivals) others.push_back(figures_of_row(rival));
  const bool has_unequal_shards = std::ranges::count(key_paths({&best, 1}), "lost_work_share") > 0;
  std::vector<std::string> harms;
  for (const auto& [harm, rival] : study::largest_harms(of_best, others)) {
    const std::string& path = harm.figure;
    if (path == measure) continue;
    const bool counts_shards = path == "lost_share" && has_unequal_shards;
    harms.push_back(fmt::format("{} {} ({}: {})", counts_shards ? kLostShardsLabel : figure_of(path).label,
                                key_text(best, path).text, rivals[rival].name, key_text(rivals[rival], path).text));
  }
  return harms.empty() ? "" : ", but " + listed_words(harms);
}

void add_notes(Findings& findings, std::span<const RowRuns> rows, ResultSubject subject) {
  using experiment::NoteUse;
  const auto with_results = static_cast<std::size_t>(std::ranges::count_if(rows, [](const RowRuns& row) {
    return std::ranges::any_of(row.runs, [](const study::TrialRecord* run) { return run->failure.empty(); });
  }));
  std::vector<std::pair<Finding, Verbosity>> shown;
  for (const SharedNote& note : shared_notes(rows)) {
    const experiment::WarningKind& kind = experiment::warning_kind(note.quoted.kind);
    const bool is_listed = kind.use == NoteUse::listed;
    const bool is_rejected = note.quoted_row->is_rejected && kind.name != "failed_run";  // It might have been the best.
    if ((is_listed && is_rejected) || (kind.name == "default_of_time" && subject != ResultSubject::time)) continue;
    const auto list = std::ranges::find(shown, kind.name, [](const auto& entry) { return entry.first.kind; });
    if (is_listed && list != shown.end()) {
      list->first.clause += ", " + note.quoted.text;
      continue;
    }
    const std::string scope = is_listed ? "" : note.scope(kind.name == "failed_run" ? rows.size() : with_results);
    const FindingRank rank = kind.is_warning() ? FindingRank::warning : FindingRank::line;
    shown.emplace_back(Finding{note.quoted.topic, rank, note.quoted.text + scope, std::string{kind.name}},
                       is_rejected || kind.use == NoteUse::standing ? Verbosity::verbose : Verbosity::brief);
  }
  std::ranges::stable_partition(shown, [](const auto& entry) { return entry.first.rank == FindingRank::line; });
  for (auto& [finding, verbosity] : shown) findings.add(std::move(finding), verbosity);
}

}  // namespace stakemine::report
