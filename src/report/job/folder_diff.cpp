// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/folder_diff.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/first_event.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/stored_files.hpp"
#include "stakemine/report/stored_page.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/stress_comparison.hpp"
#include "report/job/stored_history.hpp"
#include "report/page_data/scale_comparison.hpp"
#include "report/store/replacing.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"

#include <algorithm>
#include <ostream>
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

// Finds the differences, and writes each as soon as it is known.
class DifferenceSearch {
 public:
  DifferenceSearch(const DiffOptions& options, std::ostream& out, const std::stop_token& stop)
      : options_(options), out_(out), stop_(stop) {}

  FolderDiff of_runs() && {
    const StoredRun left = read_run_directory(options_.left);
    const StoredRun right = read_run_directory(options_.right);
    compare_releases(left.manifest, right.manifest);
    const auto config_of = [&](const StoredRun& run) {
      return left.manifest.version == right.manifest.version
                 ? run.config
                 : config::parse_json(current_config_text(run), run.directory.string());
    };
    compare_configs(config_of(left), config_of(right));
    compare_rounds(left, right);
    compare_metrics(left, right);
    if (!found_.differs) out_ << "equal: " << left.result.summary.digest << '\n';
    return std::move(found_);
  }

  FolderDiff of_studies() && {
    const std::filesystem::path &left = options_.left, &right = options_.right;
    for (const std::filesystem::path& study : {left, right}) refuse_study_without_definition(study);
    compare_releases(read_manifest(left / "manifest.json"), read_manifest(right / "manifest.json"));
    const auto has = [](const std::filesystem::path& study, const char* name) {  // The slash follows a symbolic link.
      return exists(study / name) && is_file_of(kind_of_folder(study / ""), name);
    };
    for (const char* name : {"sweep.json", "scale.json", "plan.json", "config.json"})
      if (has(left, name) && has(right, name))
        compare_configs(config::parse_json_file(left / name), config::parse_json_file(right / name));
    if (holds_scaling_study(left) && holds_scaling_study(right)) write_columns("curve", curve_differences(left, right));
    for (const char* name : {"sweep.csv", "scale.csv", "plan.csv", "summary.csv", "fits.csv", "deviations.csv",
                             "coalitions.csv", "repairs.csv"})
      if (has(left, name) || has(right, name)) compare_tables(name);
    if (!found_.differs) out_ << "equal\n";
    return std::move(found_);
  }

  // Real times always differ, so they count only beyond the spread of the repetitions.
  FolderDiff of_stress_tests() && {
    const std::vector<StoredStress> tests{StoredStress{options_.left}, StoredStress{options_.right}};
    out_ << result_text(findings_of(std::span{tests}));
    compare_configs(config::parse_json_file(options_.left / "config.json"),
                    config::parse_json_file(options_.right / "config.json"));
    found_.differs = found_.differs || tests.front().verdict() != tests.back().verdict();
    for (const StressChange& change : stress_changes(tests.front(), tests.back())) {
      found_.differs = found_.differs || change.is_clear.value_or(false);
      found_.metrics.push_back({change.figure + " with " + change.cell, change.before, change.after});
    }
    found_.differs = found_.differs || found_.metrics.empty();
    return std::move(found_);
  }

 private:
  void write_columns(const char* title, std::vector<std::vector<std::string>> rows) {
    constexpr std::size_t kMostRows = 100;
    if (rows.empty()) return;
    out_ << title << '\n';
    const std::size_t all = rows.size();
    rows.resize(std::min(all, kMostRows));
    out_ << aligned_table({}, rows);
    if (all > kMostRows) out_ << fmt::format("  … and {} more\n", all - kMostRows);
  }

  void compare_releases(const Manifest& left, const Manifest& right) {
    if (left.results_version != right.results_version)
      out_ << fmt::format(
          "stakemine {} and {} computed them; these releases may give different numbers for the same config\n",
          left.version, right.version);
  }

  void compare_configs(const config::Value& left, const config::Value& right) {
    std::vector<std::vector<std::string>> rows;
    for (ConfigDifference& difference : config_differences({&left, &right})) {
      found_.differs = found_.differs || difference.changes_results;
      rows.push_back({difference.pointer, text_or_absent(difference.values[0]), text_or_absent(difference.values[1]),
                      difference.changes_results ? "" : "(changes no result)"});
      found_.configs.push_back(std::move(difference));
    }
    write_columns("configuration", std::move(rows));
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
      if (left.manifest.version != right.manifest.version && !(difference.left && difference.right)) continue;
      found_.differs = true;
      const auto relative = difference.relative();
      rows.push_back({difference.path, number_or_absent(difference.left), number_or_absent(difference.right),
                      relative ? fmt::format("{:+.3g} %", 100 * *relative) : ""});
      found_.metrics.push_back(std::move(difference));
    }
    write_columns("summary", std::move(rows));
  }

  void compare_tables(const char* name) {
    const auto difference = line_differences(options_.left / name, options_.right / name);
    if (!difference) return;
    found_.differs = true;
    found_.tables.emplace_back(name);
    out_ << fmt::format("{}: {} differ; the first is line {}\n  {}\n  {}\n", name, plural(difference->lines, "line"),
                        difference->first, text_or_absent(difference->left), text_or_absent(difference->right));
  }

  const DiffOptions& options_;
  std::ostream& out_;
  const std::stop_token& stop_;
  FolderDiff found_;
};

}  // namespace

FolderDiff diff(const DiffOptions& options, std::ostream& out, const std::stop_token& stop) {
  for (const std::filesystem::path& folder : {options.left, options.right})
    for (const std::string& line : notes_on_folder(folder))
      if (options.notify) options.notify(line);
  if (is_stress_directory(options.left) || is_stress_directory(options.right))
    return DifferenceSearch{options, out, stop}.of_stress_tests();
  const bool are_studies = exists(options.left / kJournalName);
  if (are_studies != exists(options.right / kJournalName)) {
    if (const std::filesystem::path& other = are_studies ? options.right : options.left; !exists(other))
      throw UserError(fmt::format("{}: does not exist; expected the folder of a study", other.string()));
    throw UserError(fmt::format("{} and {}: cannot compare a run with a study; expected two runs or two studies",
                                options.left.string(), options.right.string()));
  }
  DifferenceSearch search{options, out, stop};
  return are_studies ? std::move(search).of_studies() : std::move(search).of_runs();
}

}  // namespace stakemine::report
