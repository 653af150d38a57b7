// SPDX-License-Identifier: Apache-2.0
/// The output of `stakemine stress`: lines for the terminal, tables and a page.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/stress/stress.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

struct StressReport {
  std::string title;  ///< of the config
  std::string load;   ///< name of the load; "network" for a network
  std::uint64_t seed = 0;
  std::optional<std::uint64_t> chaos_seed{};
  std::uint64_t cores = 0;                   ///< of the computer; more threads than cores slow each other down
  std::vector<std::string> failed_limits{};  ///< a line for each limit of --fail-if that a cell has not kept
  std::vector<stress::StressCell> cells;
  std::string replay_command{};  ///< repeats the first run that has failed, if its recording was written
  bool runs_users_code = false;  ///< whether the task of the network is a user's
  std::vector<std::string> kept_limits{};  ///< a line with the value of each other limit in each cell
  std::string without_effect{};            ///< the inputs of a network that the test ignores
  std::vector<std::string> warnings{};     ///< about the config of a network
  std::vector<std::string> warning_kinds{};  ///< of each of the `warnings`

  [[nodiscard]] bool clean() const;
  [[nodiscard]] bool interrupted() const;
};

/// Sums up the outcomes of all cells for each invariant.
[[nodiscard]] std::vector<stress::Outcome> sum_of_outcomes(std::span<const stress::StressCell> cells);

/// One line for each invariant that was checked, followed by examples of violations.
[[nodiscard]] std::vector<std::string> describe_outcomes(const StressReport& report);

/// Writes summary.json.
void write_stress_json(std::ostream& out, const StressReport& report);
/// Writes stress.csv: one row per cell.
void write_stress_csv(std::ostream& out, const StressReport& report);
/// Writes report.html.
void render_stress_page(std::ostream& out, const StressReport& report, std::string_view resolved_config,
                        const Manifest& manifest);

/// Whether a folder was written by `stakemine stress`.
[[nodiscard]] bool is_stress_directory(const std::filesystem::path& directory);
/// Renders report.html again from the other files of the folder. \throws UserError if one is missing or was not written
/// by stakemine.
void render_stored_stress_page(std::ostream& out, const std::filesystem::path& directory);

}  // namespace stakemine::report
