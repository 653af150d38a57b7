// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/table_rows.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/report/study_directory.hpp"

#include "experiment/summary/key_figures.hpp"
#include "input/json/json.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/result_members.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <fstream>
#include <utility>

namespace stakemine::tools::hub {
namespace {

// A text at the root of a JSON file; empty if there is none.
std::string text_in_file(const std::optional<RunFile>& file, std::string_view key) {
  constexpr std::uint64_t kLargestFile = 1 << 20;
  if (!file || file->bytes() > kLargestFile) return {};
  try {
    const config::Value document = config::parse_json(file->text(), "file");
    const config::Value* const value = document.find(key);
    return value != nullptr && value->is_string() ? value->string() : "";
  } catch (const std::exception&) {
    return {};
  }
}

// Whether the parts of a sweep have begun in the folder. No link is followed.
bool has_parts(const std::filesystem::path& folder) {
  std::error_code ignored;
  return std::filesystem::is_directory(std::filesystem::symlink_status(folder, ignored)) &&
         std::filesystem::is_directory(std::filesystem::symlink_status(folder / "parts", ignored)) &&
         !report::part_folders(folder).empty();
}

std::string key_of_column(const std::string& path) {
  if (path == "scores/auc") return "test_auc";
  return path == "privacy/epsilon" ? "epsilon" : path;
}

}  // namespace

void add_judgement(const config::Value& summary, config::Value& row) {
  const std::string file = "summary.json";
  experiment::Summary read;
  try {
    report::MembersReader reader{summary, file};
    report::members_of(reader, read);
  } catch (const UserError&) {
    return;
  }
  const experiment::Judgement judgement = experiment::judge(read);
  row.set("outcome", std::string{name_of(judgement.outcome)});
  row.set("clock", read.clock);
  if (read.scores && read.scores->figures.auc) row.set("test_auc", *read.scores->figures.auc);
  for (const experiment::KeyFigure& figure : experiment::key_figures_of(read))
    if (!is_absent_harm(figure) && !std::isnan(figure.value)) row.set(key_of_column(figure.path), figure.value);
  if (judgement.measure == experiment::Measure::time) return;
  const bool has_curve =
      judgement.measure != experiment::Measure::auc || read.metrics[protocol::MetricId{"test_auc"}.index()];
  row.set("curve", std::string{column_of(has_curve ? judgement.measure : experiment::Measure::accuracy)});
}

config::Value column_figures() {
  config::Value figures = config::Value::make_object();
  std::vector<std::string> paths{experiment::kKeyPaths.begin(), experiment::kKeyPaths.end()};
  paths.emplace_back("virtual_time_s");
  for (const std::string& path : paths) {
    const report::ResultFigure figure = report::figure_of(path);
    figures.set(key_of_column(path),
                config::Value::make_object({{"label", figure.label}, {"unit", std::string{name_of(figure.unit)}}}));
  }
  return figures;
}

config::Value page_row(const std::filesystem::path& root, const std::string& name) {
  constexpr std::size_t kHeadBytes = 1024;
  const auto file = RunFile::open_page(root, name);
  if (!file) return {};
  std::string head(kHeadBytes, ' ');
  std::ifstream{file->path(), std::ios::binary}.read(head.data(), kHeadBytes);
  if (head.find(R"(name="generator" content="stakemine")") == std::string::npos) return {};
  const bool is_whatif = head.find("<title>stakemine what if</title>") != std::string::npos;
  return config::Value::make_object(
      {{"id", name}, {"kind", is_whatif ? "whatif" : "page"}, {"started", ""}, {"description", ""}});
}

config::Value study_row(const std::filesystem::path& root, const std::string& id) {
  if (config::Value page = page_row(root, id); page.is_object()) return page;
  // Each kind of study has a file that no other folder has.
  constexpr std::array<std::pair<const char*, const char*>, 5> kKinds{{{"sweep", "sweep.json"},
                                                                       {"scale", "scale.json"},
                                                                       {"plan", "plan.json"},
                                                                       {"stress", "stress.csv"},
                                                                       {"incentives", "deviations.csv"}}};
  const auto file = [&](const char* name) { return RunFile::open(root, id, name); };
  const auto known = std::ranges::find_if(kKinds, [&](const auto& kind) { return file(kind.second).has_value(); });
  const bool is_in_parts = has_parts(root / id), has_page = file("report.html").has_value();
  if (!is_in_parts && !file(report::kJournalName) && (known == kKinds.end() || !has_page)) return {};
  const char* const other_kind = is_in_parts ? "sweep" : "study";
  config::Value row = config::Value::make_object(
      {{"id", id},
       {"kind", known == kKinds.end() ? other_kind : known->first},
       {"started", text_in_file(file("manifest.json"), "started")},
       {"description", text_in_file(file(file("sweep.json") ? "sweep.json" : "config.json"), "description")}});
  if (!has_page) row.set("unfinished", true);
  return row;
}

}  // namespace stakemine::tools::hub
