// SPDX-License-Identifier: Apache-2.0
#include "report/answer/comparison.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/metrics.hpp"

#include "core/normal_path.hpp"
#include "input/json/json.hpp"
#include "report/answer/findings_of.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/shared_page.hpp"
#include "report/page_data/shares.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/replacing.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kMostNamedDifferences = 3, kMostDifferences = 200;
constexpr std::size_t kRoundsOfAllRuns = 24'000, kLeastRoundsOfARun = 50, kMostRoundsOfARun = 2000;

std::vector<ConfigDifference> differences_of(const std::vector<StoredRun>& runs) {
  std::vector<const config::Value*> configs;
  for (const StoredRun& run : runs) configs.push_back(&run.config);
  return shareable_differences(configs);
}

std::string plain(const std::string& json) {
  const bool is_text = json.size() >= 2 && json.front() == '"';
  return is_text ? json.substr(1, json.size() - 2) : json;
}

// The name of each run's folder, or its whole path if several folders have the same name.
std::vector<std::string> folder_names(const std::vector<StoredRun>& runs) {
  std::vector<std::string> names;
  for (const StoredRun& run : runs)
    names.push_back(full_path(run.directory / "").parent_path().filename().string());
  if (std::set<std::string>(names.begin(), names.end()).size() == names.size()) return names;
  for (std::size_t i = 0; i < runs.size(); ++i) names[i] = runs[i].directory.string();
  return names;
}

// The last key of a field, and before it what tells it from others: "aggregation", "hub bandwidth", "sybils count".
std::string name_of_field(const config::Value& config, const std::string& pointer) {
  constexpr std::array<std::string_view, 18> kVagueKeys{
      "count", "share", "rate", "value", "values", "bandwidth", "upload", "download", "latency", "weighting",
      "alpha", "sigma", "mean", "median", "minimum", "maximum", "probability", "path"};
  std::string element, parent, key;
  const config::Value* value = &config;
  for (const std::string& token : config::pointer_tokens(pointer)) {
    if (value->is_array()) {
      const bool has_others = value->array().size() > 1;
      value = &value->array().at(std::stoul(token));
      const config::Value* name = value->is_object() ? value->find("name") : nullptr;
      if (has_others)
        element = key = name != nullptr && name->is_string() ? name->string() : fmt::format("{}/{}", key, token);
    } else {
      value = value->is_object() ? value->find(token) : nullptr;
      if (value == nullptr) return pointer;
      if (token != "type") parent = std::exchange(key, token);
    }
  }
  if (key == element) return key;
  if (parent != element && std::ranges::count(kVagueKeys, key) > 0) key = parent + " " + key;
  return element.empty() ? key : element + " " + key;
}

// A stored config leaves out a default that follows other keys. Other absent fields have no effect.
std::string name_of_absent_field(const config::Value& config_with_field, const std::string& pointer) {
  constexpr std::array<std::string_view, 11> kKeysWithDefaults{
      "latency", "bandwidth", "max_window", "notice_leave", "coordinator_speed", "per_core",
      "buffer", "checkers", "standardize", "round_trip", "byzantine_share"};
  const bool has_default = std::ranges::count(kKeysWithDefaults, config::pointer_tokens(pointer).back()) > 0;
  return (has_default ? "default " : "no ") + name_of_field(with_implied_defaults(config_with_field), pointer);
}

void write_rounds(PageMembers& members, const StoredRun& run, std::size_t most) {
  const auto& rounds = run.result.rounds;
  const auto steps = even_steps(rounds.size(), most);
  members.object("rounds", [&] {
    members.column("round", steps, [&](std::size_t step) { return static_cast<double>(rounds[step].round); });
    const std::vector<bool> shown = run.result.totals.shown();
    for (std::size_t metric = 0; metric < shown.size(); ++metric) {
      if (!shown[metric]) continue;
      members.column(protocol::round_metrics()[metric].name, steps,
                     [&](std::size_t step) { return rounds[step].metrics.at(metric); });
    }
  });
}

// Empty if the link would leave the page's folder, or name a folder that the page does not show.
std::string link_to_run(const std::filesystem::path& run, const std::filesystem::path& page) {
  const auto report = run / "report.html";
  const auto link = full_path(report).lexically_relative(full_path(page).parent_path());
  const bool is_beside_page = std::distance(link.begin(), link.end()) <= 2;
  const bool is_shown =
      !reveals_folders(report.string()) && report.lexically_normal().string().ends_with(link.string());
  return !link.string().starts_with("../") && (is_beside_page || is_shown) ? link.string() : "";
}

std::set<std::string> figure_paths(const std::vector<StoredRun>& runs) {
  std::set<std::string> paths;
  for (const protocol::Metric& metric : protocol::round_metrics())
    paths.insert(fmt::format("rounds.csv/{}", metric.name));
  for (const StoredRun& run : runs)
    for (SummaryNumber& number : summary_numbers(run.summary)) paths.insert(std::move(number.path));
  return paths;
}

}  // namespace

std::vector<std::string> names_of(const std::vector<StoredRun>& runs) {
  std::vector<ConfigDifference> differences = differences_of(runs);
  std::erase_if(differences, [](const ConfigDifference& one) { return one.pointer.starts_with("/description"); });
  const std::vector<std::string> folders = folder_names(runs);
  if (differences.empty() || differences.size() > kMostNamedDifferences) return folders;
  std::vector<std::string> names(runs.size());
  for (std::size_t i = 0; i < runs.size(); ++i)
    for (const ConfigDifference& difference : differences)
      if (!difference.values[i].empty())
        names[i] +=
            fmt::format("{}{} {}", names[i].empty() ? "" : ", ",
                        name_of_field(with_implied_defaults(runs[i].config), difference.pointer), plain(difference.values[i]));
  const ConfigDifference& first = differences.front();
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (!first.values[i].empty())
      std::ranges::replace(names, std::string{}, name_of_absent_field(runs[i].config, first.pointer));
  return std::set<std::string>(names.begin(), names.end()).size() == names.size() ? names : folders;
}

void render_comparison(std::ostream& out, const std::vector<StoredRun>& runs, const std::filesystem::path& page,
                       const Manifest& manifest) {
  const std::vector<std::string> names = names_of(runs);
  std::vector<std::string> folders;
  for (const StoredRun& run : runs) folders.push_back(run.directory.string());
  PagePaths paths;
  paths.add_compared(folders);
  write_whole_page(out, PageKind::comparison, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    write_page_findings(json, findings_of(runs, names));
    members.objects("runs", indices_below(runs.size()), [&](std::size_t i) {
      members.text("name", names[i]);
      members.text("directory", runs[i].directory.string());
      members.text("link", link_to_run(runs[i].directory, page));
      members.text("description", runs[i].result.summary.description);
      members.text("digest", runs[i].result.summary.digest);
      members.flag("interrupted", runs[i].result.summary.interrupted);
      members.object("numbers", [&] {
        for (const SummaryNumber& number : summary_numbers(runs[i].summary)) members.number(number.path, number.value);
      });
      write_rounds(members, runs[i], std::clamp(kRoundsOfAllRuns / runs.size(), kLeastRoundsOfARun, kMostRoundsOfARun));
    });
    const experiment::Measure measure = experiment::judge(runs.front().result.summary).measure;
    members.text("measure", path_of(measure));
    members.text("measure_column", column_of(measure));
    write_page_figures(json, figure_paths(runs));
    const std::vector<ConfigDifference> differences = differences_of(runs);
    members.count("differences_total", differences.size());
    members.objects("differences", indices_below(std::min(differences.size(), kMostDifferences)), [&](std::size_t i) {
      members.text("pointer", differences[i].pointer);
      members.texts("values", differences[i].values);
    });
  }, paths);
}

bool may_become_page(const std::filesystem::path& file) {
  std::error_code error;
  const auto status = std::filesystem::symlink_status(file, error);
  if (!std::filesystem::exists(status)) return true;
  if (!std::filesystem::is_regular_file(status)) return false;
  const std::string beginning = beginning_of(file, 1024);
  return beginning.empty() || beginning.find(R"(name="generator" content="stakemine")") != std::string::npos;
}

}  // namespace stakemine::report
