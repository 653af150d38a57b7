// SPDX-License-Identifier: Apache-2.0
/// The result of `stakemine plan`, and the files, the page and the sentences that show it.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/study/plan.hpp"

#include <filesystem>
#include <ostream>
#include <string>
#include <string_view>

namespace stakemine::report {

struct PlanReport {
  study::PlanConfig plan;
  config::Condition condition;  ///< its figure is a path in summary.json
  study::PlanResult result;
  std::string currency{};  ///< of the network's prices
  /// The result with 5 % of noise in the speeds of exactly equal miners, if its answer differs by over a tenth.
  std::optional<study::PlanResult> with_noise{};
  bool assumes_work = false;  ///< the time of a user's own work is neither given nor measured
  std::string caveat{};       ///< why the figures of the answer may mislead
};

/// Reads a condition on a number of summary.json, such as "virtual_time_s <= 20 s". \param place names the text in
/// errors. \throws UserError
[[nodiscard]] config::Condition read_requirement(const std::string& text, const std::string& place);
/// Parses `also_require` into `further_conditions`. \throws UserError
void read_further_requirements(study::PlanConfig& plan, const std::string& place);

/// Writes plan.json, config.json, plan.csv, summary.json, manifest.json and report.html. \param resolved_config the
/// network with the preferred end of the range.
void write_plan_files(const StudyDirectory& directory, const PlanReport& report, std::string_view resolved_config,
                      Manifest manifest);
void render_plan_page(std::ostream& out, const PlanReport& report, std::string_view resolved_config,
                      const Manifest& manifest);

/// Makes the report from the definition and the journal in a folder. \throws UserError if they do not fit together.
[[nodiscard]] PlanReport read_plan_report(const std::filesystem::path& folder);

}  // namespace stakemine::report
