// SPDX-License-Identifier: Apache-2.0
#include "report/results/old_conclusions.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"
#include "report/store/advice.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/members_io.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <sstream>

namespace stakemine::report {
namespace {

config::Value::Array stored_objects(const std::string& file) {
  const config::Value list = config::parse_json_file(file);
  if (!list.is_array() || !std::ranges::all_of(list.array(), &config::Value::is_object))
    throw UserError(file + ": is no list of objects; stakemine did not write this file");
  return list.array();
}

study::Remedy stored_remedy(const config::Value& advice, const std::string& file) {
  MembersReader read{advice, file};
  study::Remedy remedy;
  read("limit", remedy.limits.emplace_back());
  read("metric", remedy.metric);
  read("before", remedy.before);
  read("after", remedy.after);
  read("lost_share", remedy.lost_share);
  if (const config::Value* const set = advice.find("set"); set != nullptr && set->is_object())
    for (const config::Entry& entry : set->object())
      remedy.set.push_back({config::pointer_tokens(entry.key), entry.value});
  const auto read_pair = [&]<class Pair>(const char* first, const char* second, std::optional<Pair>& pair) {
    std::optional<double> before, after;
    read(first, before);
    read(second, after);
    if (before && after) pair = Pair{*before, *after};
  };
  read_pair("round_s_before", "round_s_after", remedy.round_s);
  read_pair("cost_before", "cost_after", remedy.cost);
  if (advice.find("times_as_fast") != nullptr) {
    study::SpeedFactor& factor = remedy.factor.emplace();
    read("times_as_fast", factor.value);
    read_pair("low", "high", factor.interval);
  }
  std::string kind;
  read("kind", kind);
  for (const auto candidate : {study::AdviceKind::level, study::AdviceKind::design, study::AdviceKind::purchase})
    if (study::name_of(candidate) == kind) remedy.kind = candidate;
  return remedy;
}

// No name of a limit has a comma. The rows of advice follow, and begin with a pointer.
std::vector<study::LimitGain> stored_limit_gains(const std::filesystem::path& file) {
  std::vector<study::LimitGain> gains;
  std::istringstream rows{text_of(file)};
  std::string row;
  std::getline(rows, row);
  while (std::getline(rows, row) && !row.starts_with('/')) {
    std::istringstream cells{row};
    study::LimitGain& gain = gains.emplace_back();
    std::getline(cells, gain.limit, ',');
    statistics::Interval interval{};
    char comma = 0;
    if (cells >> gain.factor.value >> comma >> interval.low >> comma >> interval.high) gain.factor.interval = interval;
  }
  return gains;
}

config::Value answer_of_stored_findings(const std::string& file) {
  const config::Value::Array findings = stored_objects(file);
  std::string answer, basis;
  for (const config::Value& finding : findings) {
    if (finding.find("shown") != nullptr) continue;
    std::string rank, clause;
    MembersReader read{finding, file};
    read("rank", rank);
    read("clause", clause);
    std::string& text = answer.empty() && rank == "answer" ? answer : basis;
    if (rank == "answer" || rank == "warning" || rank == "basis") text += (text.empty() ? "" : " ") + clause;
  }
  return config::Value::make_object({{"answer", answer}, {"answer_basis", basis}, {"findings", findings}});
}

}  // namespace

void restore_limit_search(const std::filesystem::path& folder, ScaleReport& report) {
  const std::string file = (folder / kAdviceName).string();
  if (report.search.sizes.empty() || !path_exists(file) || !path_exists(folder / "limits.csv")) return;
  const config::Value::Array advice = stored_objects(file);
  report.is_complete = report.simulator.records.size() == report.simulator.trials.size();
  report.limits = stored_limit_gains(folder / "limits.csv");
  report.search.decision = nullptr;
  report.search.decided = report.search.with_hardware = report.search.best_so_far = std::nullopt;
  for (study::SizeLimits& size : report.search.sizes) {
    size.is_complete = report.is_complete;
    size.only_faster_miners_help = false;
    size.remedies.clear();
    size.advised_round_s = size.advised_speed_up = std::nullopt;
    for (const config::Value& entry : advice) {
      std::uint64_t nodes = 0;
      MembersReader{entry, file}("nodes", nodes);
      if (nodes == size.nodes) size.remedies.push_back(stored_remedy(entry, file));
    }
  }
}

std::string with_stored_answer(const std::string& data, const std::string& stored_data,
                               const std::filesystem::path& folder, const Manifest& manifest) {
  if (stored_data.empty() && !has_findings(manifest)) return data;
  const std::string page = (folder / "report.html").string();
  const config::Value stored = stored_data.empty() ? answer_of_stored_findings((folder / kFindingsName).string())
                                                   : config::parse_json(stored_data, page);
  config::Value changed = config::parse_json(data, page);
  for (const char* key : {"answer", "answer_basis", "findings"})
    if (const config::Value* const value = stored.is_object() ? stored.find(key) : nullptr) changed.set(key, *value);
  changed.set("has_stored_answer", true);
  return config::to_json(changed);
}

}  // namespace stakemine::report
