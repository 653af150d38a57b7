// SPDX-License-Identifier: Apache-2.0
#include "study/runs/recorded_counts.hpp"

#include "stakemine/core/error.hpp"

#include "experiment/setup/listed_nodes.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

bool is_count_of_miners(const std::vector<std::string>& path) {
  return path.size() == 3 && path.front() == "miners" && path.back() == "count";
}

// Whether a change at this path may replace the groups or a trace, so that the base config's counts do not fit.
bool replaces_recording(const std::vector<std::string>& path) {
  if (path.empty()) return true;
  if (path.size() == 1) return path.front() == "miners" || path.front() == "faults";
  if (path[0] != "faults" || path[1] != "churn") return false;
  constexpr std::size_t kDepthOfEntry = 3;
  return path.size() <= kDepthOfEntry || path.back() == "path" || path[kDepthOfEntry] == "recorded_counts";
}

bool has_churn_in_document(const config::Value& document) {
  const config::Value* const faults = document.find("faults");
  return faults != nullptr && faults->find("churn") != nullptr;
}

}  // namespace

std::vector<config::Override> record_counts(const experiment::ExperimentConfig& config) {
  std::vector<config::Override> changes;
  for (std::size_t index = 0; index < config.faults.churn.size(); ++index) {
    const network::ChurnConfig& churn = config.faults.churn[index];
    const auto* const trace = churn.process.options_as<network::TraceOutages::Options>();
    if (trace == nullptr || trace->recorded_counts || churn.aggregators) continue;
    const std::vector<std::uint64_t> counts = experiment::miners_by_group(config);
    changes.push_back({{"faults", "churn", std::to_string(index), "recorded_counts"},
                       config::Value::Array(counts.begin(), counts.end())});
  }
  return changes;
}

std::vector<config::Override> record_counts_for_study(const config::Value& base,
                                                      const std::set<std::vector<std::string>>& paths,
                                                      const std::function<experiment::ExperimentConfig()>& read_base) {
  if (!has_churn_in_document(base)) return {};
  if (std::ranges::none_of(paths, is_count_of_miners) || std::ranges::any_of(paths, replaces_recording)) return {};
  try {
    return record_counts(read_base());
  } catch (const UserError&) {
    return {};  // The study's changes may complete the config. Otherwise its runs report the mistake.
  }
}

}  // namespace stakemine::study
