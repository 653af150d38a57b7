// SPDX-License-Identifier: Apache-2.0
/// Finds out whether honest work is the best response in a network, how much stake an attack needs, where the network
/// ends if everybody maximises its profit, and which rules prevent that.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/game/report.hpp"
#include "stakemine/study/journal.hpp"

#include "tasks/loaded_data.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>

namespace stakemine::game {

/// The number of runs that a study still needs will probably lie between these two.
struct RunsLeft {
  std::uint64_t least = 0, most = 0;
};

struct PlayOptions {
  unsigned threads = 1;  ///< ≥ 1; no effect on results
  std::stop_token stop{};
  study::Journal* journal = nullptr;  ///< stores finished runs, and returns those of an earlier process; may be null
  /// Called after the table of deviations, after each coalition, after the dynamics and after each repair.
  std::function<void(const Report& report)> found{};
  std::function<void(std::uint64_t runs)> progress{};  ///< called after each pair of runs
  /// check_pay() and play() share the data, because a pipe can be read only once.
  std::shared_ptr<tasks::LoadedData> data = std::make_shared<tasks::LoadedData>();
  /// Called before the table of deviations is final: after the honest network's run, and whenever gains were measured
  /// with more pairs. Report::honesty is present as soon as one deviation is certainly profitable.
  std::function<void(const Report& report)> found_so_far{};
  /// Called when a part of the study begins, with a phrase such as "searching for deviations".
  std::function<void(const std::string& part)> begins{};
  /// Called before `progress`, with an estimate of the runs that the whole study still needs.
  std::function<void(RunsLeft left)> expects{};
};

/// Applies every deviation and repair of the section "game" to the config, without running anything. \throws UserError
/// with a line for each one that is not legal.
void check_changes(const experiment::ExperimentConfig& config);

/// Runs the network once. \throws Interrupted, and UserError if it cannot run to its end or pays nobody.
void check_pay(const experiment::ExperimentConfig& config, const PlayOptions& options);

/// Plays the network of a config. If it is interrupted, the report has the parts that were found. \throws UserError if
/// the config or one of its deviations is impossible.
[[nodiscard]] Report play(const experiment::ExperimentConfig& config, const PlayOptions& options);

/// The config as the study runs it: with the virtual clock, and without runs for comparison.
[[nodiscard]] experiment::ExperimentConfig played_config(experiment::ExperimentConfig config);

/// Hashes of everything on which the runs depend, except the build and the contents of files.
[[nodiscard]] std::vector<NamedHash> identity_of(const experiment::ExperimentConfig& config);

}  // namespace stakemine::game
