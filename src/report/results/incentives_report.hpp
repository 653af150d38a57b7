// SPDX-License-Identifier: Apache-2.0
/// The output of `stakemine incentives`: text for the terminal, tables, summary.json and a page.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/game/report.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"

#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Each returns a phrase without a full stop. The first one's subject is honest work.
[[nodiscard]] std::string describe_honesty(const game::Report& report);
[[nodiscard]] std::string describe_coalition(const game::CoalitionReport& coalition);
[[nodiscard]] std::string describe_end(const game::Report& report);  ///< of the dynamics, which must be present
[[nodiscard]] std::string describe_repair(const game::RepairReport& repair);
/// A sentence that says why the honest network fails; empty if it does not.
[[nodiscard]] std::string describe_failure(const game::Report& report);
/// The sentence about honesty and a table of deviations, for the terminal.
[[nodiscard]] std::string deviations_text(const game::Report& report);

/// The repairs that can be advised: ordered by the pay that they need, then by their checks, then by honest profit.
/// If none stops all gains, these are the partial ones, and those that stop more deviations come first.
[[nodiscard]] std::vector<const game::RepairReport*> advised_repairs(const game::Report& report);
/// Writes advice.json. The metric of an entry is what the repair costs in a run of the honest network, and the gains of
/// deviations stand beside it. If there is advice, its base is written too.
void write_incentives_advice(const StudyDirectory& directory, const game::Report& report,
                             const experiment::ExperimentConfig& config, Manifest& manifest);

void write_incentives_json(std::ostream& out, const game::Report& report);
/// deviations.csv: one row for each strategy that was tried.
void write_deviations_csv(std::ostream& out, const game::Report& report);
/// pairs.csv: one row for each pair of runs.
void write_pairs_csv(std::ostream& out, const game::Report& report);
/// coalitions.csv: one row for each coalition that was tested.
void write_coalitions_csv(std::ostream& out, const game::Report& report);
/// path.csv: one row for each group and state on the path of best responses.
void write_path_csv(std::ostream& out, const game::Report& report);
/// repairs.csv: one row for each rule.
void write_repairs_csv(std::ostream& out, const game::Report& report);

void render_incentives_page(std::ostream& out, const game::Report& report, std::string_view resolved_config,
                            const Manifest& manifest);

/// Writes all of these files, config.json and manifest.json.
void write_incentives_files(const StudyDirectory& directory, const game::Report& report,
                            std::string_view resolved_config, const Manifest& manifest);

}  // namespace stakemine::report
