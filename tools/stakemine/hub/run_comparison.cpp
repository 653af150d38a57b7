// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_comparison.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/request_body.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/report/difference.hpp"

#include "engine/workers.hpp"
#include "input/json/json.hpp"
#include "report/answer/findings_of.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/json_members.hpp"
#include "report/store/replacing.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

std::vector<std::string> runs_in(const Target& target) {
  constexpr std::size_t kMaxRuns = 12;
  std::vector<std::string> runs = target.values("run");
  if (runs.size() > kMaxRuns) throw BadRequest(fmt::format("run: expected at most {}", kMaxRuns));
  return runs;
}

// The reader of run directories would follow a symbolic link, and wait at a pipe.
report::StoredRun read_run(const std::filesystem::path& root, const std::string& id) {
  if (!RunFile::open(root, id, "summary.json")) throw UserError(fmt::format("{}: there is no such run", id));
  for (const std::string& name : report::names_in_folder(root / id))
    if (report::is_file_of(report::FolderKind::run, name) && !RunFile::open(root, id, name))
      throw UserError(fmt::format("{}/{}: expected a regular file, since the hub follows no link", id, name));
  return report::read_run_directory(root / id);
}

Value rows_of(const std::vector<report::ConfigDifference>& differences) {
  Value::Array rows;
  for (const auto& [pointer, values, changes_results] : differences)
    rows.push_back(Value::make_object({{"pointer", pointer},
                                       {"values", Value::Array(values.begin(), values.end())},
                                       {"changes_results", changes_results}}));
  return rows;
}

}  // namespace

Response curves_of_runs(const std::filesystem::path& root, const Target& target) {
  constexpr std::size_t kMostPoints = 1'000'000, kUsualPoints = 800;
  const auto value_or = [&](std::string_view key, const char* usual) {
    const std::string value = target.value(key);
    return value.empty() ? std::string{usual} : value;
  };
  const std::string x = value_or("x", "virtual_time_s"), y = value_or("y", "test_accuracy");
  const std::string wanted = value_or("points", "");
  std::size_t points = kUsualPoints;
  if (const auto [end, error] = std::from_chars(wanted.data(), wanted.data() + wanted.size(), points);
      !wanted.empty() && (error != std::errc{} || *end != '\0' || points < 1 || points > kMostPoints))
    throw BadRequest(fmt::format("points: expected a whole number from 1 to {}", kMostPoints));
  const std::vector<std::string> runs = runs_in(target);
  std::vector<std::optional<Curve>> curves(runs.size());
  (void)engine::run_jobs(runs.size(), engine::worker_count(0), {}, [&](std::uint64_t i) -> std::function<void()> {
    try {
      if (const auto file = RunFile::open(root, runs[i], "rounds.csv")) curves[i] = read_curve(*file, x, y, points);
    } catch (const UserError& error) {
      const std::string_view reason = error.what();  // begins with a path that means nothing to the user
      throw BadRequest(fmt::format("{}/rounds.csv:{}", runs[i], reason.substr(reason.find(':') + 1)));
    }
    return [] {};
  });
  std::ostringstream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  report::JsonMembers members{json};
  json.begin_object();
  json.key("curves");
  json.begin_array();
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (!curves[i] && RunFile::open(root, runs[i] + ".partial-1", std::string{report::kProgressFile})) continue;
    if (!curves[i]) return error_response(404, "there is no such run");
    json.begin_object();
    members.text("run", runs[i]);
    members.numbers("x", curves[i]->x);
    members.numbers("low", curves[i]->low);
    members.numbers("high", curves[i]->high);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return {.body = std::move(text).str()};
}

Response comparison_of_runs(const std::filesystem::path& root, const Target& target) {
  const std::vector<std::string> ids = runs_in(target);
  if (ids.size() < 2) throw BadRequest("run: expected at least two");
  std::vector<report::StoredRun> runs;
  runs.reserve(ids.size());
  for (const std::string& id : ids) runs.push_back(read_run(root, id));
  const std::vector<std::string> verdicts = report::findings_of(runs, ids).texts({report::FindingRank::answer});
  return json_response(Value::make_object({{"answer", fmt::format("{}", fmt::join(verdicts, " "))},
                                           {"fields", rows_of(report::stored_network_differences(runs))},
                                           {"inputs", rows_of(report::input_differences(runs))}}));
}

}  // namespace stakemine::tools::hub
