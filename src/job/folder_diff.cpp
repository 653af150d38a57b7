// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/folder_diff.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/stored_page.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/study_directory.hpp"

#include "config/json_file.hpp"
#include "core/printable.hpp"
#include "experiment/run/first_event.hpp"
#include "input/json/json.hpp"
#include "job/stored_history.hpp"
#include "report/answer/stress_comparison.hpp"
#include "report/page_data/scale_comparison.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/replacing.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/stored_names.hpp"
#include "report/store/stored_summary.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <ostream>
#include <sstream>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string text_or_absent(const std::string& text) {
  return text.empty() ? "(absent)" : text;
}

std::string number_or_absent(const std::optional<double>& number) {
  return number ? fmt::format("{}", *number) : "(absent)";
}

std::array<unsigned, 3> release_of(const Manifest& manifest) {
  std::array<unsigned, 3> numbers{};
  std::istringstream version{manifest.version};
  for (unsigned& number : numbers) (version >> number).ignore();
  return numbers;
}

// The hashes of the inputs that a field names. A stored path may be absolute, and `start_from` may name a folder.
std::vector<std::string> hashes_of_named_inputs(const std::string& field, const Manifest& manifest) {
  if (!field.starts_with('"')) return {};
  const auto path = std::filesystem::path{"/" + config::parse_json(field, "config").string()}.lexically_normal();
  std::vector<std::string> hashes;
  for (const NamedHash& input : manifest.inputs) {
    const std::string end = (std::filesystem::path{"/"} / input.name).lexically_normal().string();
    if (path.string().ends_with(end) || (path / "model.json").string().ends_with(end)) hashes.push_back(input.hash);
  }
  return hashes;
}

bool holds_trials(const std::filesystem::path& folder) {
  return has_journal(folder) || !part_folders(folder).empty();
}

constexpr std::size_t kOnlyWords = SIZE_MAX;

// Finds the differences, and writes each as soon as it is known.
class DifferenceSearch {
 public:
  DifferenceSearch(const DiffOptions& options, std::ostream& out, const std::stop_token& stop)
      : options_(options), out_(out), stop_(stop) {}

  FolderDiff of_runs() && {
    const StoredRun left = read_run_directory(options_.left);
    const StoredRun right = read_run_directory(options_.right);
    compare_releases(left.manifest, right.manifest);
    compare_networks();
    compare_rounds(left, right);
    compare_metrics(left, right);
    list_lost_names();
    if (!found_.differs) out_ << "equal: " << left.result.summary.digest << '\n';
    return std::move(found_);
  }

  FolderDiff of_studies() && {
    const std::filesystem::path &left = options_.left, &right = options_.right;
    for (const std::filesystem::path& study : {left, right}) {
      refuse_study_without_definition(study);
      if (!exists(study / "manifest.json"))
        throw UserError(fmt::format("{}: its parts are not joined; run `report` on it first", study.string()));
    }
    compare_releases(read_manifest(left / "manifest.json"), read_manifest(right / "manifest.json"));
    const auto has = [](const std::filesystem::path& study, const char* name) {  // The slash follows a symbolic link.
      return exists(study / name) && is_file_of(kind_of_folder(study / ""), name);
    };
    for (const char* name : {"sweep.json", "scale.json", "plan.json"})
      if (has(left, name) && has(right, name)) compare_definitions(name);
    if (has(left, "config.json") && has(right, "config.json")) compare_networks();
    const auto compare = [&](std::initializer_list<const char*> names) {
      for (const char* name : names)
        if (has(left, name) || has(right, name)) compare_tables(name);
    };
    // Releases may derive other intervals, fits and last digits from equal trials.
    const bool compares_derived = !has_two_releases() || !have_equal_trials();
    if (compares_derived && holds_scaling_study(left) && holds_scaling_study(right)) compare_curves();
    compare({"sweep.csv", "scale.csv", "plan.csv"});
    if (compares_derived) compare({"summary.csv", "fits.csv"});
    compare({"deviations.csv", "coalitions.csv", "repairs.csv"});
    list_lost_names();
    if (!found_.differs) out_ << "equal\n";
    return std::move(found_);
  }

  // Real times always differ, so they count only beyond the spread of the repetitions.
  FolderDiff of_stress_tests() && {
    const std::vector<StoredStress> tests{StoredStress{options_.left}, StoredStress{options_.right}};
    out_ << result_text(findings_of(std::span{tests}));
    manifests_ = {read_manifest(options_.left / "manifest.json"), read_manifest(options_.right / "manifest.json")};
    compare_definitions("config.json");
    list_lost_names();
    found_.differs = found_.differs || tests.front().verdict() != tests.back().verdict();
    for (const StressChange& change : stress_changes(tests.front(), tests.back())) {
      found_.differs = found_.differs || change.is_clear.value_or(false);
      found_.metrics.push_back({change.figure + " with " + change.cell, change.before, change.after});
    }
    found_.differs = found_.differs || found_.metrics.empty();
    return std::move(found_);
  }

 private:
  void write_columns(const char* title, TextRows rows, std::size_t leading_words = 1) {
    constexpr std::size_t kMaxRows = 100;
    if (rows.empty()) return;
    out_ << title << '\n';
    const std::size_t all = rows.size();
    rows.resize(std::min(all, kMaxRows));
    out_ << aligned_table({.rows = rows, .leading_words = leading_words});
    if (all > kMaxRows) out_ << fmt::format("  … and {} more\n", all - kMaxRows);
  }

  [[nodiscard]] bool has_two_releases() const { return manifests_[0].version != manifests_[1].version; }
  // 0 for the left folder, and 1 for the right one.
  [[nodiscard]] std::size_t older() const { return release_of(manifests_[1]) < release_of(manifests_[0]) ? 1 : 0; }
  [[nodiscard]] const std::filesystem::path& folder(std::size_t side) const {
    return side == 0 ? options_.left : options_.right;
  }

  void compare_releases(const Manifest& left, const Manifest& right) {
    manifests_ = {left, right};
    if (left.results_version != right.results_version)
      out_ << fmt::format(
          "stakemine {} and {} computed them; these releases may give different numbers for the same config\n",
          left.version, right.version);
  }

  // The newer release may add names. Those that it lacks are listed, but say nothing about the results.
  void list_lost_names() {
    if (has_two_releases())
      write_columns("names that only the older release has", lost_names(folder(older()), folder(1 - older())),
                    kOnlyWords);
  }

  // Both configs get the keys and defaults of this release.
  void compare_networks() {
    std::array<StoredRun, 2> runs;
    for (std::size_t side = 0; side < runs.size(); ++side) {
      runs.at(side).directory = folder(side);
      runs.at(side).config_text = text_of(folder(side) / "config.json");
      runs.at(side).manifest = manifests_.at(side);
    }
    write_configs(stored_network_differences(runs));
    TextRows files;
    for (const ConfigDifference& file : input_differences(runs)) files.push_back({file.pointer});
    write_columns("input files with other content", std::move(files), kOnlyWords);
  }

  void compare_definitions(const char* name) {
    const config::Value left = config::parse_json_file(folder(0) / name),
                        right = config::parse_json_file(folder(1) / name);
    std::vector<ConfigDifference> differences = config_differences({&left, &right});
    // If a field that only the newer release writes changes a result, the tables show that.
    if (has_two_releases())
      std::erase_if(differences, [&](const ConfigDifference& field) { return field.values[older()].empty(); });
    // The threads of a scaling study change only real times. Under the wall clock, its tables show that.
    for (ConfigDifference& field : differences)
      if (std::string_view{name} == "scale.json" && field.pointer.starts_with("/threads/"))
        field.changes_results = false;
    write_configs(std::move(differences));
  }

  // The content of a sweep's base is compared by the digests of its runs.
  [[nodiscard]] bool is_only_another_path(const ConfigDifference& field) const {
    const std::vector<std::string> hashes = hashes_of_named_inputs(field.values[0], manifests_[0]);
    return (field.pointer == "/base" && field.values[0].starts_with('"')) ||
           (!hashes.empty() && hashes == hashes_of_named_inputs(field.values[1], manifests_[1]));
  }

  void write_configs(std::vector<ConfigDifference> differences) {
    std::vector<std::vector<std::string>> rows;
    for (ConfigDifference& difference : differences) {
      if (is_only_another_path(difference)) difference.changes_results = false;
      found_.differs = found_.differs || difference.changes_results;
      rows.push_back({difference.pointer, text_or_absent(difference.values[0]), text_or_absent(difference.values[1]),
                      difference.changes_results ? "" : "(changes no result)"});
      found_.configs.push_back(std::move(difference));
    }
    write_columns("configuration", std::move(rows), kOnlyWords);
  }

  void compare_rounds(const StoredRun& left, const StoredRun& right) {
    if (left.result.summary.digest == right.result.summary.digest) return;
    found_.differs = true;
    write_columns("digest", {{left.result.summary.digest, right.result.summary.digest}});
    found_.first_round = first_different_round(left, right);
    if (!found_.first_round) {
      out_ << "  the digests of all rounds are equal\n";
      return;
    }
    const std::uint64_t round = *found_.first_round;
    out_ << fmt::format("first round that differs: {}\n", round);
    const bool both_have_it = round <= left.result.summary.rounds && round <= right.result.summary.rounds;
    if (both_have_it && options_.finds_event) find_event(left, right, round);
  }

  void find_event(const StoredRun& left, const StoredRun& right, std::uint64_t round) {
    try {
      const experiment::EventSearch search =
          experiment::find_first_event(repeatable_config(left), repeatable_config(right), round, stop_);
      if (search.difference) {
        found_.first_event = search.difference->text();
        out_ << "first event that differs\n  " << found_.first_event << '\n';
      } else {
        out_ << "first event that differs: not found; " << search.reason << '\n';
      }
    } catch (const UserError& error) {
      out_ << "first event that differs: not found, because a run cannot be repeated: " << error.lines().front()
           << '\n';
    }
  }

  void compare_metrics(const StoredRun& left, const StoredRun& right) {
    std::vector<std::vector<std::string>> rows;
    for (MetricDifference& difference : metric_differences(left.summary, right.summary)) {
      // A figure that only one of two releases reports is no difference between the runs.
      if (has_two_releases() && !(difference.left && difference.right)) continue;
      found_.differs = true;
      const auto relative = difference.relative();
      rows.push_back({difference.path, number_or_absent(difference.left), number_or_absent(difference.right),
                      relative ? fmt::format("{:+.3g} %", 100 * *relative) : ""});
      found_.metrics.push_back(std::move(difference));
    }
    write_columns("summary", std::move(rows));
  }

  [[nodiscard]] bool have_equal_trials() const {
    return std::ranges::any_of(std::array{"sweep.csv", "scale.csv", "plan.csv"}, [&](const char* name) {
      return exists(folder(0) / name) && exists(folder(1) / name) &&
             table_difference(folder(0) / name, folder(1) / name, ComparedNames::shared).lines == 0;
    });
  }

  void compare_curves() {
    std::vector<std::vector<std::string>> rows = curve_differences(folder(0), folder(1));
    if (has_two_releases())
      for (const std::vector<std::string>& added : lost_names(folder(1 - older()), folder(older())))
        std::erase_if(rows,
                      [&](const auto& row) { return added.front() == "summary.csv" && row.front() == added.back(); });
    write_columns("curve", std::move(rows));
  }

  void compare_tables(const char* name) {
    TableDifference difference = table_difference(folder(0) / name, folder(1) / name,
                                                  has_two_releases() ? ComparedNames::shared : ComparedNames::all);
    if (difference.lines == 0) return;
    found_.differs = true;
    found_.tables.emplace_back(name);
    for (std::vector<std::string>& row : difference.cells) std::ranges::transform(row, row.begin(), text_or_absent);
    if (difference.cells.empty()) difference.cells.push_back({"only one table has this row"});
    std::string title = fmt::format("{}: {} {}; the first is line {}", name, plural(difference.lines, "line"),
                                    difference.lines == 1 ? "differs" : "differ", difference.first);
    if (!difference.axes.empty())
      title += fmt::format(" ({}); cells that differ: {} of {}", printable(difference.axes),
                           difference.different_study_cells, difference.study_cells);
    write_columns(title.c_str(), std::move(difference.cells));
  }

  const DiffOptions& options_;
  std::ostream& out_;
  const std::stop_token& stop_;
  std::array<Manifest, 2> manifests_{};
  FolderDiff found_;
};

}  // namespace

FolderDiff diff(const DiffOptions& options, std::ostream& out, const std::stop_token& stop) {
  for (const std::filesystem::path& folder : {options.left, options.right})
    for (const std::string& line : notes_on_folder(folder))
      if (options.notify) options.notify(line);
  if (is_stress_directory(options.left) || is_stress_directory(options.right))
    return DifferenceSearch{options, out, stop}.of_stress_tests();
  const bool are_studies = holds_trials(options.left);
  if (are_studies != holds_trials(options.right)) {
    if (const std::filesystem::path& other = are_studies ? options.right : options.left; !exists(other))
      throw UserError(fmt::format("{}: does not exist; expected the folder of a study", other.string()));
    throw UserError(fmt::format("{} and {}: cannot compare a run with a study; expected two runs or two studies",
                                options.left.string(), options.right.string()));
  }
  DifferenceSearch search{options, out, stop};
  return are_studies ? std::move(search).of_studies() : std::move(search).of_runs();
}

}  // namespace stakemine::report
